using MiniKube.Machinery.Api.Cel;

namespace MiniKube.ControlPlane.ApiServer.Admission.Policies;

/// <summary>The objects that the expressions of mutating policies can create.</summary>
internal static class PatchTypes
{
    private const string Root = "Object";

    /// <summary>The object itself, with any fields. The types of its parts are called by their path: <c>Object.spec.template</c>.</summary>
    public static CelType Object { get; } = CelType.Object(Root, _ => CelType.Dyn);

    /// <summary>One operation of a JSON patch.</summary>
    public static CelType Operation { get; } = CelType.Object("JSONPatch", field => field switch
    {
        "op" or "path" or "from" => CelType.String,
        "value" => CelType.Dyn,
        _ => null,
    });

    public static CelEnvironment Environment { get; } = CelEnvironment.Kubernetes
        .With([CelOverload.Global("jsonpatch.escapeKey", [CelType.String], CelType.String, c => EscapeKey(c[0].AsString))])
        .WithObjects(Find);

    private static CelType? Find(string name) => name switch
    {
        Root => Object,
        "JSONPatch" => Operation,
        { Length: > CelLimits.TypeLength } => null, // the name is copied for each field that is written
        _ when name.StartsWith($"{Root}.", StringComparison.Ordinal) => CelType.Object(name, _ => CelType.Dyn),
        _ => null,
    };

    /// <summary>A name as a part of a path.</summary>
    private static string EscapeKey(string key) =>
        key.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal);
}
