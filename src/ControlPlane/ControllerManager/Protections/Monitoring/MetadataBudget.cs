using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ControllerManager.Protections.Monitoring;

/// <summary>Limits the memory for the metadata of objects. Safe for concurrent use.</summary>
/// <param name="max">In bytes.</param>
/// <param name="limit">Null for that of an aggregated API group.</param>
internal sealed class MetadataBudget(long max = MetadataBudget.DefaultLimit, Limit? limit = null)
{
    /// <summary>About 80,000 objects without owners.</summary>
    public const long DefaultLimit = 64 * 1024 * 1024;

    /// <summary>Includes the object's entries in lookup tables.</summary>
    private const int BytesOfRecord = 600;

    private static readonly Limit OfGroup = new("metadata-per-aggregated-group", DefaultLimit, "bytes")
    {
        IsForTenants = true,
        Rule = "The metadata of an aggregated API group in the garbage collector, and in the quota controller: about 80,000 objects. "
            + "Beyond it, the resource is not watched for 5 minutes. Further objects are neither collected nor counted, and foreground "
            + "deletions do not wait for them.",
        InKubernetes = "No limit.",
    };

    private readonly SharedBudget<bool> _bytes = new(limit ?? OfGroup, Share.FirstCome, max);

    /// <param name="bytes">Negative to release memory.</param>
    /// <exception cref="TooMuchMetadataException">The limit would be exceeded. Nothing is taken.</exception>
    public void Take(long bytes)
    {
        if (_bytes.TryAdd(true, bytes)) return;
        throw new TooMuchMetadataException(_bytes.Limit.Explain($"the metadata of the objects takes more than {max / 1024 / 1024} MiB"));
    }

    /// <summary>A client whose lists report the memory of each item while they arrive.</summary>
    public static ResourceClient<PartialObject> Measured(ResourceClient<PartialObject> client, Action<PartialObject?, long> listed) =>
        client.Observing((item, length) => listed(item, item is null ? SizeOfUnreadable(length) : SizeOf(item)));

    /// <summary>An estimate of the memory that an object uses, in bytes.</summary>
    public static long SizeOf(PartialObject item) => SizeOf(item.Namespace, item.Name, item.Uid, item.ResourceVersion)
        + item.Owners.Sum(o => SizeOf(o.ApiVersion, o.Kind, o.Name, o.Uid)) + item.Finalizers.Sum(f => 32 + (2L * f.Length));

    /// <summary>For an unreadable object, only its key and a shortened error message are kept.</summary>
    private static long SizeOfUnreadable(int length) => BytesOfRecord + (4L * Math.Min(length, 32 * 1024));

    private static long SizeOf(params string?[] texts) => BytesOfRecord + texts.Sum(t => 2L * (t?.Length ?? 0));
}
