<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Rules that find bugs. Layout is left to google-java-format.
     To suppress a rule, write @SuppressWarnings("checkstyle:RuleName") and a comment that says why. -->
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <module name="SuppressWarningsFilter"/>
  <module name="TreeWalker">
    <module name="SuppressWarningsHolder"/>

    <!-- Equality -->
    <module name="CovariantEquals"/>
    <module name="EqualsHashCode"/>
    <module name="StringLiteralEquality"/>

    <!-- Control flow -->
    <module name="DefaultComesLast"/>
    <module name="EmptyStatement"/>
    <module name="FallThrough"/>
    <module name="ModifiedControlVariable"/>
    <module name="NeedBraces"/>
    <module name="SimplifyBooleanExpression"/>
    <module name="SimplifyBooleanReturn"/>
    <module name="UnusedLocalVariable"/>

    <!-- Exceptions. An empty catch block needs a comment that says why. -->
    <module name="EmptyCatchBlock"/>
    <module name="MutableException"/>
    <module name="NoFinalizer"/>
    <module name="SuperClone"/>

    <!-- Declarations -->
    <module name="AvoidDoubleBraceInitialization"/>
    <module name="FinalClass"/>
    <module name="HideUtilityClassConstructor"/>
    <module name="IllegalInstantiation">
      <property name="classes" value="java.lang.Boolean, java.lang.Integer, java.lang.Long"/>
    </module>
    <module name="MissingOverride"/>
    <module name="OneTopLevelClass"/>
    <module name="OuterTypeFilename"/>
    <module name="PackageDeclaration"/>
    <module name="UpperEll"/>

    <!-- Imports -->
    <module name="AvoidStarImport"/>
    <module name="IllegalImport"/>
    <module name="RedundantImport"/>

    <!-- Names -->
    <module name="LocalVariableName"/>
    <module name="MemberName"/>
    <module name="PackageName"/>
    <module name="ParameterName"/>
    <module name="TypeName"/>

    <!-- Calls -->
    <module name="RegexpSinglelineJava">
      <property name="format" value="\.to(Lower|Upper)Case\(\)"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="The result depends on the default locale; pass Locale.ROOT."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="format" value="\.getBytes\(\)"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="The result depends on the default charset; pass one."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="format" value="\.printStackTrace\(\)"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Log the exception or throw it."/>
    </module>
  </module>
</module>
