using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;

/// <summary>A server has sent more than a controller keeps of its objects.</summary>
internal sealed class TooMuchMetadataException(string message) : Exception(message);

/// <summary>Limits the memory for the metadata of objects. Safe for concurrent use.</summary>
/// <param name="limit">In bytes.</param>
internal sealed class MetadataBudget(long limit = MetadataBudget.DefaultLimit)
{
    /// <summary>About 80,000 objects without owners.</summary>
    public const long DefaultLimit = 64 * 1024 * 1024;

    /// <summary>Includes the object's entries in lookup tables.</summary>
    private const int BytesOfRecord = 600;

    private long _used;

    /// <param name="bytes">Negative to release memory.</param>
    /// <exception cref="TooMuchMetadataException">The limit would be exceeded. Nothing is taken.</exception>
    public void Take(long bytes)
    {
        if (Interlocked.Add(ref _used, bytes) <= limit || bytes <= 0) return;
        Interlocked.Add(ref _used, -bytes);
        throw new TooMuchMetadataException($"the metadata of the objects takes more than {limit / 1024 / 1024} MiB");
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
