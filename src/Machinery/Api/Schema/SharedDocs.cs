using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>The descriptions of lists, and of fields that mean the same in many types. A <see cref="DocAttribute"/> takes
/// precedence.</summary>
internal static class SharedDocs
{
    // The conformance suite looks for the first words of these two in the output of kubectl explain.
    public const string ApiVersion =
        "APIVersion defines which group and version the object is written in, such as apps/v1, or only v1 for the core group.";

    public const string Metadata =
        "Standard object's metadata: its name, namespace, labels and annotations, and what the server records about it.";

    public const string Kind = "What sort of object this is, such as Pod or Deployment. With apiVersion, it determines the other fields.";
    public const string ListMetadata = "The resourceVersion at which the list was read, and the token for its next page.";
    public const string Items = "The objects that match the request, or one page of them if the request has a limit.";

    private const string ListSuffix = "List";

    public static string ListOf(string kind) => $"The {kind} objects that a list request returns.";

    /// <summary>Null unless the kind is a list.</summary>
    public static string? OfKind(ApiKindAttribute? kind) =>
        kind?.Kind.EndsWith(ListSuffix, StringComparison.Ordinal) == true ? ListOf(kind.Kind[..^ListSuffix.Length]) : null;

    /// <summary>Null if the field needs a description of its own.</summary>
    public static string? OfField(MemberShape member) => member.DeclaringType switch
    {
        var type when type.IsDefined(typeof(ApiKindAttribute), inherit: false) => OfKindField(member),
        var type when type.Name.EndsWith("Condition", StringComparison.Ordinal) => OfConditionField(member.Name),
        var type when type.Name.EndsWith("VolumeSource", StringComparison.Ordinal) => OfVolumeField(member.Name),
        var type when type.Name.Contains("Status", StringComparison.Ordinal) => OfStatusField(member.Name),
        _ => null,
    };

    private static string? OfKindField(MemberShape member) => member.Name switch
    {
        "apiVersion" => ApiVersion,
        "kind" => Kind,
        "metadata" => member.Type == typeof(ListMeta) ? ListMetadata : Metadata,
        "items" => Items,
        _ => null,
    };

    private static string? OfConditionField(string name) => name switch
    {
        "status" => "Whether the condition holds: True, False or Unknown.",
        "reason" => "Why the condition has this status, as one CamelCase word for programs.",
        "message" => "Why the condition has this status, in words for people.",
        "lastTransitionTime" => "When the status last changed, such as from False to True.",
        "lastUpdateTime" => "When the condition was last written, even if its status stayed the same.",
        "lastProbeTime" => "When the condition was last checked; often not set.",
        "observedGeneration" => "The metadata.generation for which the condition was set. If it is behind, the condition may be outdated.",
        _ => null,
    };

    private static string? OfVolumeField(string name) => name switch
    {
        "fsType" => "The file system to mount the volume with, such as ext4 or xfs.",
        "readOnly" => "If true, containers cannot write to the volume, whatever their volumeMounts say.",
        _ => null,
    };

    private static string? OfStatusField(string name) => name switch
    {
        "observedGeneration" => "The metadata.generation that this status reflects. If it is behind, the latest change is not handled yet.",
        "collisionCount" => "How often the name for a new revision was already taken. It goes into the hash, to give another name.",
        _ => null,
    };
}
