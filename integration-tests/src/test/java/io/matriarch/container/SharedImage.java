package io.matriarch.container;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Builds the image once for all test classes. JUnit removes it after the last one. */
final class SharedImage implements ParameterResolver, BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
        if (store(context).get(Image.class) == null) {
            store(context).put(Image.class, Image.build());
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Image.class;
    }

    @Override
    public Image resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return store(context).get(Image.class, Image.class);
    }

    private static ExtensionContext.Store store(ExtensionContext context) {
        return context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL);
    }
}
