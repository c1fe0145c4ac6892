using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Protections.Writes;

/// <summary>Size limits that leave room for changes by other clients. An object that already exceeds them cannot grow.</summary>
/// <param name="items">Of a list outside the metadata.</param>
internal sealed class WriterLimits(Limit limit, string subject, int bytes, int values, int items = int.MaxValue)
{
    public static readonly Limit OfPods = new("size-of-a-pod", ApiLimits.PodBytes, "bytes")
    {
        IsForTenants = true,
        Amount = "1 MiB and 145,000 values",
        Rule = "A pod, so that its status and its deletion can always be stored. Only its status may exceed this. More "
            + "gets 413.",
        InKubernetes = "Only the store's limit of 1.5 MiB applies.",
    };

    public static readonly Limit OfNodes = new("size-of-a-write-by-a-node", ApiLimits.NodeWriteBytes, "bytes")
    {
        Amount = "1,400 KiB, 185,000 values, and lists of 9,000 items",
        Rule = "An object that a node or the local provisioner writes, with its managedFields, so that others can still "
            + "change it. More gets 413.",
        InKubernetes = "Only the store's limit of 1.5 MiB applies.",
    };

    private const int BytesOfEscapedCharacter = 6;

    private static readonly (Func<RequestContext, bool> AppliesTo, WriterLimits Limits)[] All =
    [
        // A pod that cannot grow could not be evicted, and would keep showing an address that another pod has.
        (c => c is { IsStrict: true, Resource: { Group: "", Resource: "pods" }, Subresource: not ("status" or "binding") },
            new(OfPods, "a pod", ApiLimits.PodBytes, ApiLimits.PodValues)),
        // Others cordon a node, and add taints and conditions. Without that room, their writes would drop the managedFields.
        (c => !FieldTracking.MayResetOwners(c),
            new(OfNodes, "an object that a node writes", ApiLimits.NodeWriteBytes, ApiLimits.NodeWriteValues, ApiLimits.NodeWriteItems)),
    ];

    /// <exception cref="StatusException">413.</exception>
    public static void Check(RequestContext c, ApiObject obj, ApiObject? old)
    {
        if (NamespaceSizeLimit.For(c, obj, old) is { } ofNamespace && ofNamespace.MayBeExceededBy(obj.Extent))
            ofNamespace.CheckGrowth(obj.Document, old?.Document);
        foreach (var (appliesTo, limits) in All)
            if (appliesTo(c) && limits.MayBeExceededBy(obj.Extent))
                limits.CheckGrowth(obj.Document, old?.Document);
    }

    private bool MayBeExceededBy(JsonExtent extent) =>
        extent.Bytes * BytesOfEscapedCharacter > bytes || extent.Values > values || extent.LongestList > items;

    private void CheckGrowth(JsonObject obj, JsonObject? old)
    {
        if (Exceeds(bytes, o => ObjectJson.ToBytes(o).Length) || Exceeds(values, o => JsonExtent.Of(o).Values))
            throw ApiErrors.RequestEntityTooLarge(limit.Refuse($"{subject} can have at most {bytes} bytes and {values} values"));
        if (obj.Any(part => part.Key != "metadata" && Exceeds(items, o => JsonExtent.Of(o[part.Key]).LongestList)))
            throw ApiErrors.RequestEntityTooLarge(limit.Refuse($"a list in {subject} can have at most {items} items"));

        bool Exceeds(int max, Func<JsonObject, int> measure) =>
            measure(obj) is var size && size > max && (old is null || size > measure(old));
    }
}
