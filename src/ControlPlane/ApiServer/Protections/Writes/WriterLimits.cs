using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Protections.Writes;

/// <summary>Size limits that leave room for changes by other clients. An object that already exceeds them cannot grow.</summary>
/// <param name="items">Of a list outside the metadata.</param>
internal sealed class WriterLimits(string subject, int bytes, int values, int items = int.MaxValue)
{
    private const int BytesOfEscapedCharacter = 6;

    private static readonly (Func<RequestContext, bool> AppliesTo, WriterLimits Limits)[] All =
    [
        // A pod that cannot grow could not be evicted, and would keep showing an address that another pod has.
        (c => c is { Resource: { Group: "", Resource: "pods" }, Subresource: not ("status" or "binding") },
            new("a pod", ApiLimits.PodBytes, ApiLimits.PodValues)),
        // Others cordon a node, and add taints and conditions. Without that room, their writes would drop the managedFields.
        (c => !FieldTracking.MayResetOwners(c),
            new("an object that a node writes", ApiLimits.NodeWriteBytes, ApiLimits.NodeWriteValues, ApiLimits.NodeWriteItems)),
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
        if (Exceeds(bytes, o => ObjectCodec.ToBytes(o).Length) || Exceeds(values, o => JsonExtent.Of(o).Values))
            throw ApiErrors.RequestEntityTooLarge($"{subject} can have at most {bytes} bytes and {values} values");
        if (obj.Any(part => part.Key != "metadata" && Exceeds(items, o => JsonExtent.Of(o[part.Key]).LongestList)))
            throw ApiErrors.RequestEntityTooLarge($"a list in {subject} can have at most {items} items");

        bool Exceeds(int limit, Func<JsonObject, int> measure) =>
            measure(obj) is var size && size > limit && (old is null || size > measure(old));
    }
}
