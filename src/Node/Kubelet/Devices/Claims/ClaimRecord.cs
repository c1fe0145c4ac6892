using System.Text.Json.Serialization;

namespace MiniKube.Node.Kubelet.Devices.Claims;

/// <summary>A ResourceClaim that its drivers have prepared, or may have.</summary>
/// <param name="Pods">The UIDs of the pods that use it.</param>
internal sealed record ClaimRecord(string Namespace, string Name, string Uid, IReadOnlyList<string> Drivers, IReadOnlyList<string> Pods)
{
    /// <summary>Tells the allocation that is prepared from a later one of the same claim.</summary>
    public string? Allocation { get; init; }

    /// <summary>All its drivers have answered, so <see cref="Devices"/> is complete.</summary>
    public bool IsPrepared { get; init; }

    public IReadOnlyList<PreparedDevice> Devices { get => field ?? []; init; }

    [JsonIgnore]
    public string Key => KeyOf(Namespace, Name);

    public static string KeyOf(string ns, string name) => $"{ns}/{name}";
}

/// <summary>A device of a claim, as its driver has described it.</summary>
/// <param name="Requests">Empty if it belongs to all requests of the claim.</param>
internal sealed record PreparedDevice(string Driver, string Pool, string Name, IReadOnlyList<string> Requests,
    IReadOnlyList<string> CdiDevices, string? ShareId = null)
{
    /// <summary>A container that names no request gets every device of the claim. A subrequest counts as its request.</summary>
    public bool IsFor(string? request) =>
        string.IsNullOrEmpty(request) || Requests.Count == 0 || Requests.Any(r => r == request || r.Split('/')[0] == request);
}
