namespace MiniKube.Machinery.Api.Types.ApiExtensions;

/// <summary>The names in OpenAPI of the types of a definition that have no record. Each has a form of its own in protobuf.</summary>
public static class UntypedValues
{
    public const string Json = Package + "JSON";
    public const string SchemaOrArray = Package + "JSONSchemaPropsOrArray";
    public const string SchemaOrBool = Package + "JSONSchemaPropsOrBool";
    public const string SchemaOrStringArray = Package + "JSONSchemaPropsOrStringArray";
    public const string SubresourceStatus = Package + "CustomResourceSubresourceStatus";

    private const string Package = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.";
}
