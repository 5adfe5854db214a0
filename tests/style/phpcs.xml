<?xml version="1.0"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<ruleset name="Seedbed">
  <rule ref="PSR12">
    <exclude name="Generic.ControlStructures.InlineControlStructure"/>
    <exclude name="Generic.Files.LineLength"/>
    <exclude name="PSR1.Files.SideEffects"/>
    <exclude name="PSR12.Files.FileHeader"/>
    <exclude name="PSR12.Files.OpenTag"/>
  </rule>
  <rule ref="Generic.CodeAnalysis.UnusedFunctionParameter"/>
  <rule ref="Squiz.PHP.NonExecutableCode"/>
</ruleset>
