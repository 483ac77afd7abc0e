@echo off
rem Called by the Windows launchers, which put their arguments into BALSA_COMMAND_LINE: finds Java and runs a main class.
rem Needs Java 25 or newer, from JAVA_HOME or the PATH. BALSA_JAVA_OPTS sets additional JVM options.
rem
rem   launch.cmd MAIN-CLASS DIRECTORY   DIRECTORY holds lib\ in a checkout; an installation has lib\ next to this directory
setlocal DisableDelayedExpansion
set "BALSA_HOME=%~dp0.."
if not exist "%BALSA_HOME%\lib\*.jar" set "BALSA_HOME=%~dp0%~2"
if not exist "%BALSA_HOME%\lib\*.jar" echo Not built: run mvn -q -DskipTests package first.>&2& exit /b 2

set "JAVA="
for %%j in (java.exe) do set "JAVA=%%~$PATH:j"
if defined JAVA_HOME set "JAVA=%JAVA_HOME%\bin\java.exe"
if not exist "%JAVA%" echo No Java 25 or newer found: set JAVA_HOME or install one.>&2& exit /b 2

rem server.sh explains the options for G1 in Java 25.
set "VERSION=0"
for %%j in ("%JAVA%") do set "RELEASE=%%~dpj..\release"
if exist "%RELEASE%" for /f "usebackq tokens=1,2 delims==." %%a in ("%RELEASE%") do if %%a==JAVA_VERSION set VERSION=%%b
set VERSION=%VERSION:"=%
if %VERSION% GTR 0 if %VERSION% LSS 25 echo This Java is too old: set JAVA_HOME to Java 25 or newer.>&2& exit /b 2
if %VERSION% LEQ 25 if defined BALSA_COLLECTOR set "BALSA_COLLECTOR=%BALSA_COLLECTOR% -XX:GCTimeRatio=1 -XX:+UnlockExperimentalVMOptions -XX:G1ExpandByPercentOfAvailable=0"

rem java.exe replaces characters outside the system's code page in its arguments, and expands wildcards. Variables arrive unchanged.
rem The line is expanded before endlocal gives the caller's variables back; UserEnvironment removes the two that remain.
endlocal & "%JAVA%" -Dbalsa.caller.BALSA_COMMAND_LINE= -Dbalsa.caller.BALSA_COLLECTOR= --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow %BALSA_COLLECTOR% -XX:MaxRAMPercentage=50 -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError -Xlog:disable -Xlog:all=error:stderr -Dbalsa.arguments.variable=BALSA_COMMAND_LINE -Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled "-Djava.library.path=%BALSA_HOME%\native" %BALSA_JAVA_OPTS% -cp "%BALSA_HOME%\lib\*" %1
exit /b %ERRORLEVEL%
