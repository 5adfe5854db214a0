#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The hook for MockMvc, with Spring 5 to 7, Maven and Gradle. Needs micromamba.
set -eu
. "${srcdir:-.}/tests/frameworks/orders.sh"
command -v mvn >/dev/null && command -v javac >/dev/null || need_debian maven default-jdk-headless

# SPRING SERVLET: compiles the tests for these versions.
spring() {
    jars=$FRAMEWORKS/spring-$1
    maven="mvn -B -Dmaven.repo.local=$FRAMEWORKS/maven -Dspring=$1 -Dservlet=$2"
    junit="java -XX:TieredStopAtLevel=1 -cp '$jars/*:target/test-classes' org.junit.runner.JUnitCore OrdersTest"
    [ -d "$jars" ] || $maven -q -f app dependency:copy-dependencies -DoutputDirectory="$jars"
    javac -nowarn -cp "$jars/*" -d app/target/test-classes app/OrdersTest.java
}

spring 6.2.8 6.0.0
orders "$junit"
races
finds_and_fixes "$junit"
# Surefire downloads its provider only when it finds a class of tests.
$maven -q -f app surefire:test -Dtest=OrdersTest#none -Dsurefire.failIfNoSpecifiedTests=false
finds "$maven -o surefire:test"
spring 5.3.39 4.0.4
finds "DB=mysql STANDALONE=1 $junit"
spring 7.1.0 6.1.0
[ -d "$FRAMEWORKS/gradle" ] || micromamba create -qy -p "$FRAMEWORKS/gradle" -c conda-forge --no-deps gradle=9
finds "JARS=$jars $FRAMEWORKS/gradle/bin/gradle --offline --no-daemon -g /tmp/gradle test"
