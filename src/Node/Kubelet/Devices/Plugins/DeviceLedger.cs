using System.Text.Json;
using System.Text.Json.Serialization;

namespace MiniKube.Node.Kubelet.Devices.Plugins;

/// <summary>The devices of one resource that a container has.</summary>
/// <param name="Response">The plugin's <c>ContainerAllocateResponse</c>, as protobuf.</param>
/// <param name="NeedsPreStart">Whether the plugin must be called before each start of the container.</param>
internal sealed record DeviceAssignment(
    string PodUid, string Container, string Resource, string[] Devices, byte[] Response, bool NeedsPreStart);

/// <summary>A resource that belongs to a device plugin.</summary>
/// <param name="Devices">The NUMA nodes of each device in the plugin's last list, by ID.</param>
internal sealed record PluginResource(string Name, IReadOnlyDictionary<string, long[]> Devices);

/// <summary>The checkpoint of device plugins. Thread-safe. A change is visible only when it is on stable storage; one that cannot be
/// written throws a <see cref="DeviceException"/>. Only <see cref="Release"/> differs.</summary>
internal sealed class DeviceLedger
{
    private readonly Lock _gate = new();
    private readonly string _file;
    private volatile Contents _contents = new([], []);
    private byte[] _written = [];

    public DeviceLedger(string file)
    {
        _file = file;
        if (!File.Exists(file)) return;
        try
        {
            _written = File.ReadAllBytes(file);
            _contents = JsonSerializer.Deserialize(_written, DeviceLedgerJson.Default.Contents) ?? throw new JsonException("It is null.");
        }
        catch (Exception e) when (e is JsonException or IOException or UnauthorizedAccessException)
        {
            Damage = $"{file} cannot be read, so it is unknown which devices are in use. Stop the pods that use device plugins, "
                + $"move the file aside, and restart the kubelet. {e.Message}";
        }
    }

    internal sealed record Contents(PluginResource[] Resources, DeviceAssignment[] Assignments);

    /// <summary>Why the file cannot be used, or null. It is not overwritten then.</summary>
    public string? Damage { get; }

    public IReadOnlyList<PluginResource> Resources => _contents.Resources;

    public IReadOnlyList<DeviceAssignment> Assignments => _contents.Assignments;

    public PluginResource? Find(string resource) => Resources.FirstOrDefault(r => r.Name == resource);

    public IEnumerable<DeviceAssignment> Of(Pod pod, Container container) =>
        Assignments.Where(a => a.PodUid == pod.Uid && a.Container == container.Name).OrderBy(a => a.Resource, StringComparer.Ordinal);

    public void Put(PluginResource resource) => Change(c => c with
    {
        Resources = [.. c.Resources.Where(r => r.Name != resource.Name).Append(resource).OrderBy(r => r.Name, StringComparer.Ordinal)],
    });

    public void Forget(string resource) => Change(c => c with { Resources = [.. c.Resources.Where(r => r.Name != resource)] });

    /// <summary>Replaces what the pod has of the resource.</summary>
    public void Assign(string podUid, string resource, IReadOnlyList<DeviceAssignment> assignments) =>
        Change(c => c with { Assignments = [.. c.Assignments.Where(a => a.PodUid != podUid || a.Resource != resource), .. assignments] });

    /// <summary>Also works on a full disk, so that the pod can be evicted. The next assignment writes the whole file, and a kubelet that
    /// restarts before that releases the pod again.</summary>
    public void Release(string podUid)
    {
        if (!Assignments.Any(a => a.PodUid == podUid)) return;
        try
        {
            Change(WithoutPod);
        }
        catch (DeviceException)
        {
            lock (_gate) _contents = WithoutPod(_contents);
        }

        Contents WithoutPod(Contents c) => c with { Assignments = [.. c.Assignments.Where(a => a.PodUid != podUid)] };
    }

    private void Change(Func<Contents, Contents> change)
    {
        if (Damage is not null) throw new DeviceException(Damage);
        lock (_gate)
        {
            var next = change(_contents);
            var bytes = JsonSerializer.SerializeToUtf8Bytes(next, DeviceLedgerJson.Default.Contents);
            // Some plugins repeat their list every few seconds.
            if (!bytes.AsSpan().SequenceEqual(_written)) Write(bytes);
            (_contents, _written) = (next, bytes);
        }
    }

    private void Write(byte[] bytes)
    {
        const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        try
        {
            _written = [];
            var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = Private };
            using (var stream = new FileStream(_file + ".new", options))
            {
                stream.Write(bytes);
                DurableFiles.Flush(stream);
            }
            File.Move(_file + ".new", _file, overwrite: true);
            DurableFiles.SyncFolder(Path.GetDirectoryName(_file)!);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new DeviceException($"failed to write the checkpoint of device plugins: {e.Message}");
        }
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(DeviceLedger.Contents))]
internal sealed partial class DeviceLedgerJson : JsonSerializerContext;
