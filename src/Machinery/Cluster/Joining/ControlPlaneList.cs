using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Joining;

public sealed record ControlPlaneMachine(string Name, string Address);

/// <summary>The machines of the control plane as this machine last knew them, saved so that it finds the API after a reboot. Each keeps
/// its slot, which is a server of the balancer, so that its connections last when others come and go.</summary>
public sealed class ControlPlaneList
{
    public const int MaxMachines = 7;

    private readonly ControlPlaneMachine?[] _slots;

    private ControlPlaneList(ControlPlaneMachine?[] slots) =>
        _slots = [.. slots.Concat(new ControlPlaneMachine?[MaxMachines]).Take(MaxMachines)];

    public static ControlPlaneList Empty { get; } = new([]);

    /// <summary>Always <see cref="MaxMachines"/>; a free one is null.</summary>
    public IReadOnlyList<ControlPlaneMachine?> Slots => _slots;

    public IReadOnlyList<ControlPlaneMachine> Machines => [.. _slots.OfType<ControlPlaneMachine>()];

    /// <summary>Empty if none was saved, or if the file is damaged. The agent then saves it again.</summary>
    public static ControlPlaneList Load(ClusterPaths paths)
    {
        try
        {
            return !File.Exists(FileOf(paths)) ? Empty
                : new(JsonSerializer.Deserialize(File.ReadAllText(FileOf(paths)), JoiningJson.Default.ControlPlaneMachineArray) ?? []);
        }
        catch (JsonException)
        {
            return Empty;
        }
    }

    /// <summary>The list with exactly these machines.</summary>
    public ControlPlaneList With(IEnumerable<ControlPlaneMachine> machines)
    {
        var wanted = machines.Distinct().ToList();
        var added = new Queue<ControlPlaneMachine>(wanted.Except(Machines));
        return new(
            [.. _slots.Select(slot => slot is not null && wanted.Contains(slot) ? slot : added.TryDequeue(out var next) ? next : null)]);
    }

    public void Save(ClusterPaths paths) =>
        PemFiles.WritePublic(FileOf(paths), JsonSerializer.Serialize(_slots, JoiningJson.Default.ControlPlaneMachineArray!) + "\n");

    private static string FileOf(ClusterPaths paths) => Path.Combine(paths.Conf, "control-plane.json");
}

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(ControlPlaneMachine[]))]
[JsonSerializable(typeof(ClusterSettings))]
internal sealed partial class JoiningJson : JsonSerializerContext;
