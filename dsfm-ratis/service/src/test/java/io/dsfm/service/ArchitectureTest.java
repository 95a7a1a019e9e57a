package io.dsfm.service;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.google.protobuf.Message;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.dsfm.statemachine.Audience;

/** Which package of the library may know which. */
@AnalyzeClasses(packages = "io.dsfm.service", importOptions = ImportOption.DoNotIncludeTests.class)
final class ArchitectureTest {

    private static final String API = "io.dsfm.service";

    @ArchTest
    static final ArchRule apiKnowsNoImplementation = classes()
            .that()
            .resideInAPackage(API)
            .and()
            .doNotBelongToAnyOf(Services.class)
            .should()
            .onlyDependOnClassesThat(JavaClass.Predicates.resideInAnyPackage(
                            "java..", "org.jspecify..", "org.slf4j", "com.google.protobuf", API)
                    .or(JavaClass.Predicates.equivalentTo(Audience.class)));

    @ArchTest
    static final ArchRule storeKnowsOnlyTheJdk = classes()
            .that()
            .resideInAPackage(API + ".store")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", "org.jspecify..", API + ".store");

    @ArchTest
    static final ArchRule guardKnowsNoTables = noClasses()
            .that()
            .resideInAPackage(API + ".guard")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(API, API + ".runtime", API + ".store");

    @ArchTest
    static final ArchRule formatsKnowNoState = noClasses()
            .that()
            .resideInAnyPackage(API + ".wire", API + ".schema", API + ".text")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(API + ".runtime", API + ".store");

    /** The client is not on the class path of a node's application. */
    @ArchTest
    static final ArchRule whatANodeRunsKnowsNoClientAndNoTestKit = noClasses()
            .that()
            .resideOutsideOfPackages(API + ".client", API + ".testkit")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.dsfm.ratis..", API + ".client", "..testkit");

    /** Generated code would tie the library to one version of Protobuf. */
    @ArchTest
    static final ArchRule hasNoGeneratedCode = noClasses().should().beAssignableTo(Message.class);
}
