<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.vaultdr</groupId>
  <artifactId>vault-dr</artifactId>
  <version>0.1.0</version>
  <packaging>pom</packaging>
  <name>vault-dr</name>
  <description>Proven backups and fenced regional failover for HashiCorp Vault and OpenBao on AWS</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <modules>
    <module>tools</module>
    <module>functions</module>
    <module>infra-cdk</module>
    <module>rehearsal</module>
    <module>cli</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Fixed, so that the same sources give the same zip and CDK sees no change. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <aws.sdk.version>2.40.2</aws.sdk.version>
    <powertools.version>2.9.0</powertools.version>
    <cdk.version>2.263.0</cdk.version>
    <constructs.version>10.8.1</constructs.version>
    <jsii.version>1.139.0</jsii.version>
    <cdknag.version>2.37.55</cdknag.version>
    <jackson.version>2.20.0</jackson.version>
    <jackson.annotations.version>2.20</jackson.annotations.version>
    <log4j.version>2.25.2</log4j.version>
    <slf4j.version>2.0.17</slf4j.version>
    <junit.version>6.1.3</junit.version>
    <mockito.version>5.20.0</mockito.version>
    <corretto.crypto.version>2.5.0</corretto.crypto.version>
    <archunit.version>1.5.0</archunit.version>
    <event.ruler.version>2.1.0</event.ruler.version>
    <picocli.version>4.7.7</picocli.version>
    <jspecify.version>1.0.1</jspecify.version>
    <errorprone.version>2.52.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <!-- "check" fails on a badly formatted file, "apply" rewrites it. -->
    <format>check</format>
    <compiler.nullaway>-Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</compiler.nullaway>
    <!-- All of Error Prone's errors. Its some three hundred warnings take half of a compilation, so only those are looked
         for that find mistakes and what nobody uses; in tests, those that find tests which can't fail. -->
    <compiler.errorprone>-Xplugin:ErrorProne -XepDisableAllWarnings ${compiler.nullaway}</compiler.errorprone>
    <compiler.checks>${compiler.errorprone} -Xep:BigDecimalEquals:WARN -Xep:ClassCanBeStatic:WARN -Xep:DefaultCharset:WARN -Xep:DoubleCheckedLocking:WARN -Xep:EmptyCatch:WARN -Xep:EqualsGetClass:WARN -Xep:Finally:WARN -Xep:FutureReturnValueIgnored:WARN -Xep:IntLongMath:WARN -Xep:JavaTimeDefaultTimeZone:WARN -Xep:LockNotBeforeTry:WARN -Xep:MissingCasesInEnumSwitch:WARN -Xep:ModifyCollectionInEnhancedForLoop:WARN -Xep:NarrowingCompoundAssignment:WARN -Xep:NonAtomicVolatileUpdate:WARN -Xep:ReferenceEquality:WARN -Xep:RemoveUnusedImports:WARN -Xep:StreamResourceLeak:WARN -Xep:StringSplitter:WARN -Xep:SynchronizeOnNonFinalField:WARN -Xep:UndefinedEquals:WARN -Xep:UnusedMethod:WARN -Xep:UnusedNestedClass:WARN -Xep:UnusedVariable:WARN -Xep:WaitNotInLoop:WARN</compiler.checks>
    <compiler.checks.tests>${compiler.errorprone} -Xep:AssertionFailureIgnored:WARN -Xep:AssertThrowsMultipleStatements:WARN -Xep:CatchFail:WARN -Xep:EmptyCatch:WARN -Xep:FutureReturnValueIgnored:WARN -Xep:MissingFail:WARN -Xep:MissingTestCall:WARN -Xep:RemoveUnusedImports:WARN -Xep:UnusedMethod:WARN -Xep:UnusedVariable:WARN</compiler.checks.tests>
    <skipTests>false</skipTests>
    <!-- So that -Dtest=NAME finds a test in any of the modules that are built. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <!-- Names the project's Python environment (OpenBao, moto, cfn-lint). -->
    <vaultdr.root>${maven.multiModuleProjectDirectory}</vaultdr.root>
    <!-- The server that tests start, Vault or OpenBao; empty: the environment's OpenBao. -->
    <vaultdr.server/>
    <!-- Each JVM starts its own CDK kernel and its own moto, and compiles the same code again. -->
    <surefire.forks>1</surefire.forks>
    <!-- The tests that are compiled. ./vault-dr compiles only the servers among them, which rehearsals start too. -->
    <test.sources>**/*.java</test.sources>
    <!-- No test runs long enough to be paid back what the second compiler takes: a third of the time. The young
         generation is large enough for most tests to end before it is collected. Rehearsals verify the bytecode. -->
    <surefire.jvm.args>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmn256m -XX:MetaspaceSize=256m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote --enable-native-access=ALL-UNNAMED</surefire.jvm.args>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>bom</artifactId>
        <version>${aws.sdk.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.apache.logging.log4j</groupId>
        <artifactId>log4j-bom</artifactId>
        <version>${log4j.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>com.amazonaws</groupId>
        <artifactId>aws-lambda-java-core</artifactId>
        <version>1.4.0</version>
      </dependency>
      <dependency>
        <groupId>com.amazonaws</groupId>
        <artifactId>aws-lambda-java-events</artifactId>
        <version>3.16.1</version>
      </dependency>
      <dependency>
        <groupId>com.amazonaws</groupId>
        <artifactId>aws-lambda-java-serialization</artifactId>
        <version>1.2.0</version>
      </dependency>
      <dependency>
        <groupId>com.amazonaws</groupId>
        <artifactId>aws-lambda-java-runtime-interface-client</artifactId>
        <version>2.9.0</version>
      </dependency>
      <dependency>
        <groupId>software.amazon.lambda</groupId>
        <artifactId>powertools-logging-log4j</artifactId>
        <version>${powertools.version}</version>
      </dependency>
      <dependency>
        <groupId>software.amazon.lambda</groupId>
        <artifactId>powertools-metrics</artifactId>
        <version>${powertools.version}</version>
      </dependency>
      <dependency>
        <groupId>software.amazon.awscdk</groupId>
        <artifactId>aws-cdk-lib</artifactId>
        <version>${cdk.version}</version>
      </dependency>
      <dependency>
        <groupId>software.constructs</groupId>
        <artifactId>constructs</artifactId>
        <version>${constructs.version}</version>
      </dependency>
      <dependency>
        <groupId>software.amazon.jsii</groupId>
        <artifactId>jsii-runtime</artifactId>
        <version>${jsii.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.cdklabs</groupId>
        <artifactId>cdknag</artifactId>
        <version>${cdknag.version}</version>
      </dependency>
      <dependency>
        <groupId>software.amazon.event.ruler</groupId>
        <artifactId>event-ruler</artifactId>
        <version>${event.ruler.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.httpcomponents.core5</groupId>
        <artifactId>httpcore5</artifactId>
        <version>5.4.4</version>
      </dependency>
      <dependency>
        <groupId>software.amazon.cryptools</groupId>
        <artifactId>AmazonCorrettoCryptoProvider</artifactId>
        <version>${corretto.crypto.version}</version>
        <classifier>linux-x86_64</classifier>
      </dependency>
      <dependency>
        <groupId>software.amazon.cryptools</groupId>
        <artifactId>AmazonCorrettoCryptoProvider</artifactId>
        <version>${corretto.crypto.version}</version>
        <classifier>linux-aarch_64</classifier>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>org.mockito</groupId>
        <artifactId>mockito-core</artifactId>
        <version>${mockito.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.4.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.3.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <fork>true</fork>
            <proc>none</proc>
            <parameters>true</parameters>
            <failOnWarning>true</failOnWarning>
            <showWarnings>true</showWarnings>
            <annotationProcessorPaths>
              <path>
                <groupId>com.google.errorprone</groupId>
                <artifactId>error_prone_core</artifactId>
                <version>${errorprone.version}</version>
              </path>
              <path>
                <groupId>com.uber.nullaway</groupId>
                <artifactId>nullaway</artifactId>
                <version>${nullaway.version}</version>
              </path>
            </annotationProcessorPaths>
            <compilerArgs>
              <arg>-Xlint:all,-processing,-serial,-classfile,-path</arg>
              <arg>-XDcompilePolicy=simple</arg>
              <arg>--should-stop=ifError=FLOW</arg>
              <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
              <!-- As long with half the processor time: a compiler that runs once doesn't live to be optimised. -->
              <arg>-J-XX:TieredStopAtLevel=1</arg>
              <arg>-J-XX:+UseSerialGC</arg>
              <!-- javac starts with a heap of 8 MiB, which would limit the young generation. -->
              <arg>-J-Xms512m</arg>
              <arg>-J-Xmn256m</arg>
              <arg>-J-XX:MetaspaceSize=256m</arg>
              <arg>-J-XX:+UnlockDiagnosticVMOptions</arg>
              <arg>-J-XX:-BytecodeVerificationRemote</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
              <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
              <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
            </compilerArgs>
          </configuration>
          <executions>
            <execution>
              <id>default-compile</id>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>${compiler.checks}</arg>
                </compilerArgs>
              </configuration>
            </execution>
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <testIncludes>
                  <testInclude>${test.sources}</testInclude>
                </testIncludes>
                <compilerArgs combine.children="append">
                  <arg>${compiler.checks.tests}</arg>
                </compilerArgs>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <forkCount>${surefire.forks}</forkCount>
            <argLine>${surefire.jvm.args}</argLine>
            <trimStackTrace>false</trimStackTrace>
            <!-- The longest classes are in the first packages. Started last, one of them would run alone at the end. -->
            <runOrder>alphabetical</runOrder>
            <includes>
              <include>**/*Test.java</include>
              <include>**/*IT.java</include>
            </includes>
            <systemPropertyVariables>
              <vaultdr.root>${vaultdr.root}</vaultdr.root>
              <vaultdr.server>${vaultdr.server}</vaultdr.server>
              <user.timezone>UTC</user.timezone>
            </systemPropertyVariables>
            <environmentVariables>
              <JSII_SILENCE_WARNING_END_OF_LIFE_NODE_VERSION>20</JSII_SILENCE_WARNING_END_OF_LIFE_NODE_VERSION>
              <!-- Two thirds of a synthesis' time; TemplateValidationTest has it nevertheless. -->
              <CDK_VALIDATION>false</CDK_VALIDATION>
              <!-- Empty is unset: what Python compiles it keeps, in the project's own environment. -->
              <PYTHONDONTWRITEBYTECODE/>
              <!-- Servers and the CDK live for seconds here. With more memory they collect less garbage. -->
              <GOGC>400</GOGC>
              <NODE_OPTIONS>--max-semi-space-size=64</NODE_OPTIONS>
            </environmentVariables>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.6.4</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <!-- First of all, so that a missing tool is named before anything fails without it. -->
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>tools-and-dependencies</id>
            <phase>validate</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.8,)</version>
                  <message>vault-dr needs Maven 3.8 or newer, found ${maven.version}. Install one and put it on the PATH.</message>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[17,)</version>
                  <message>Maven itself needs Java 17 or newer here, found ${java.version}. Set JAVA_HOME to a newer JDK; the sources are built with JDK 25, which is looked for by itself.</message>
                </requireJavaVersion>
                <banDuplicatePomDependencyVersions/>
                <requireReleaseDeps>
                  <message>A snapshot among the dependencies: pin a release, so that the same sources give the same build.</message>
                </requireReleaseDeps>
                <bannedDependencies>
                  <message>Not in this project: HTTP clients beside url-connection-client (the zip grows, cold starts too), old logging, the ec2 client (21 MB).</message>
                  <excludes>
                    <exclude>software.amazon.awssdk:apache-client</exclude>
                    <exclude>software.amazon.awssdk:netty-nio-client</exclude>
                    <exclude>software.amazon.awssdk:ec2</exclude>
                    <exclude>commons-logging:commons-logging</exclude>
                    <exclude>log4j:log4j</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <executions>
          <execution>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[25,26)</version>
              <!-- Otherwise Maven running on 25 selects none and exec takes the java of PATH. -->
              <useJdk>Never</useJdk>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The servers that tests start: OpenBao, PostgreSQL, moto, and what stacks are deployed to. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>environments</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${skipTests}</skip>
              <target>
                <exec executable="bash" failonerror="true">
                  <arg value="${vaultdr.root}/tools/setup"/>
                  <arg value="venv"/>
                  <arg value="engine"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- While working: -Dquick skips what only guards the sources: format, Error Prone, the enforcer. -->
      <id>quick</id>
      <activation>
        <property>
          <name>quick</name>
        </property>
      </activation>
      <properties>
        <enforcer.skip>true</enforcer.skip>
        <!-- Any option that changes nothing stands for no Error Prone. -->
        <compiler.checks>-Xlint:all</compiler.checks>
        <compiler.checks.tests>-Xlint:all</compiler.checks.tests>
      </properties>
    </profile>
  </profiles>
</project>
