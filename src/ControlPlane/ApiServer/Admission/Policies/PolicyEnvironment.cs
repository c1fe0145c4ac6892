using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Cel.Libraries;

namespace MiniKube.ControlPlane.ApiServer.Admission.Policies;

/// <summary>The variables that the expressions of policies and match conditions can use.</summary>
public static class PolicyEnvironment
{
    public const string Object = "object";
    public const string OldObject = "oldObject";
    public const string Request = "request";
    public const string Namespace = "namespaceObject";
    public const string Params = "params";
    public const string Authorizer = "authorizer";
    public const string RequestResource = "authorizer.requestResource";
    public const string Variables = "variables";

    private static readonly CelType Texts = CelType.List(CelType.String);
    private static readonly CelType TextMap = CelType.Map(CelType.String, CelType.String);
    private static readonly CelType Kind = Record("kubernetes.GroupVersionKind", Strings("group", "version", "kind"));
    private static readonly CelType Resource = Record("kubernetes.GroupVersionResource", Strings("group", "version", "resource"));

    private static readonly CelType User = Record("kubernetes.UserInfo", new(Strings("username", "uid"))
    {
        ["groups"] = Texts,
        ["extra"] = CelType.Map(CelType.String, Texts),
    });

    private static readonly CelType RequestType = Record("kubernetes.AdmissionRequest",
        new(Strings("subResource", "requestSubResource", "name", "namespace", "operation"))
        {
            ["kind"] = Kind,
            ["resource"] = Resource,
            ["requestKind"] = Kind,
            ["requestResource"] = Resource,
            ["userInfo"] = User,
            ["dryRun"] = CelType.Bool,
            ["options"] = CelType.Dyn,
        });

    private static readonly CelType NamespaceType = Record("kubernetes.Namespace", new()
    {
        ["metadata"] = Record("kubernetes.NamespaceMetadata", new(Strings("name", "generateName", "namespace", "UID", "resourceVersion"))
        {
            ["labels"] = TextMap,
            ["annotations"] = TextMap,
            ["creationTimestamp"] = CelType.Timestamp,
            ["deletionTimestamp"] = CelType.Timestamp,
            ["deletionGracePeriodSeconds"] = CelType.Int,
            ["generation"] = CelType.Int,
            ["finalizers"] = Texts,
        }),
        ["spec"] = Record("kubernetes.NamespaceSpec", new() { ["finalizers"] = Texts }),
        ["status"] = Record("kubernetes.NamespaceStatus", new()
        {
            ["phase"] = CelType.String,
            ["conditions"] = CelType.List(Record("kubernetes.NamespaceCondition", new(Strings("status", "type", "message", "reason"))
            {
                ["lastTransitionTime"] = CelType.Timestamp,
            })),
        }),
    });

    /// <param name="objectType">What the matched objects are; dynamic for an expression that is evaluated, since it is for all of
    /// them.</param>
    /// <param name="paramsType">Null where the policy has no parameters.</param>
    /// <param name="variables">The types of the policy's own variables; null where there cannot be any.</param>
    /// <param name="createsPatches">The expressions can create objects and patches.</param>
    public static CelEnvironment Of(
        CelType? paramsType, bool hasAuthorizer, IReadOnlyDictionary<string, CelType>? variables, CelType? objectType = null,
        bool createsPatches = false)
    {
        var all = new List<CelVariable>
        {
            new(Object, objectType ?? CelType.Dyn),
            new(OldObject, objectType ?? CelType.Dyn),
            new(Request, RequestType),
            new(Namespace, NamespaceType),
        };
        if (paramsType is not null) all.Add(new(Params, paramsType));
        if (hasAuthorizer) all.AddRange([new(Authorizer, AuthorizerLibrary.Type), new(RequestResource, AuthorizerLibrary.Resource)]);
        if (variables is not null)
            all.Add(new(Variables, CelType.Object("kubernetes.variables", name => variables.GetValueOrDefault(name))));
        return (createsPatches ? PatchTypes.Environment : CelEnvironment.Kubernetes).With(all);
    }

    private static CelType Record(string name, Dictionary<string, CelType> fields) =>
        CelType.Object(name, field => fields.GetValueOrDefault(field));

    private static Dictionary<string, CelType> Strings(params string[] names) => names.ToDictionary(n => n, _ => CelType.String);
}
