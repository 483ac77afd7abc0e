@echo off
rem Needs Java 17 or newer, from JAVA_HOME or the PATH. BALSA_JAVA_OPTS sets additional JVM options.
setlocal
set "JAVA="
for %%j in (java.exe) do set "JAVA=%%~$PATH:j"
if defined JAVA_HOME set "JAVA=%JAVA_HOME%\bin\java.exe"
if not exist "%JAVA%" echo No Java 17 or newer found: set JAVA_HOME or install one.>&2& exit /b 2
rem From version 24 on, Java warns about native libraries unless they are allowed.
set "VERSION=0"
set "NEWER="
if exist "%JAVA_HOME%\release" for /f "usebackq tokens=1,2 delims==." %%a in ("%JAVA_HOME%\release") do if %%a==JAVA_VERSION set VERSION=%%b
set VERSION=%VERSION:"=%
if %VERSION% GEQ 24 set "NEWER=--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"
"%JAVA%" %NEWER% -XX:MaxRAMPercentage=50 -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError -Xlog:disable -Xlog:all=error:stderr -Dfile.encoding=UTF-8 -Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled "-Djava.library.path=%~dp0..\native" %BALSA_JAVA_OPTS% -cp "%~dp0..\lib\*" @main@ %*
