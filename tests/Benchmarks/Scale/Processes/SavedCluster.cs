using System.Text.Json;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Benchmarks.Scale.Processes;

/// <summary>A filled cluster whose processes have ended: its certificates and the data of its stores, in a folder for each side.</summary>
/// <param name="Ports">The members of a store know each other by their addresses, so they need the same ports again.</param>
internal sealed record SavedCluster(int Nodes, int Pods, int[] Ports)
{
    private const string FileName = "saved.json";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <exception cref="OptionException">The folder cannot be written, or has a cluster of this side already.</exception>
    public static void RequireRoom(string folder, string side)
    {
        WritablePath.RequireFolder("save", folder);
        if (Path.Exists(Path.Combine(folder, side)))
            throw new OptionException("save", $"\"{Path.Combine(folder, side)}\" exists; delete it, or choose another folder");
    }

    /// <exception cref="OptionException">The folder has no saved cluster of this side.</exception>
    public static SavedCluster Read(string folder, string side)
    {
        var file = Path.Combine(folder, side, FileName);
        var problem = $"\"{file}\" is missing or damaged; give a folder that --save has written";
        try
        {
            var saved = JsonSerializer.Deserialize<SavedCluster>(File.ReadAllText(file), Json);
            return saved is { Nodes: > 0, Pods: > 0, Ports.Length: ScaleLayout.PortCount }
                && saved.Ports.All(port => port is > 0 and <= ushort.MaxValue) ? saved : throw new OptionException("load", problem);
        }
        catch (Exception e) when (e is JsonException or IOException or UnauthorizedAccessException)
        {
            throw new OptionException("load", problem, e);
        }
    }

    /// <summary>Reads a saved cluster that can start now. With new certificates or empty stores, it would start and never fill.</summary>
    /// <exception cref="OptionException">A part of it is missing, or one of its ports is taken.</exception>
    public static SavedCluster ReadUsable(string folder, string side)
    {
        var (saved, paths) = (Read(folder, side), new ClusterPaths(Path.Combine(folder, side)));
        string[] parts =
        [
            paths.PkiFile("ca.crt"), paths.PkiFile("ca.key"),
            .. Enumerable.Range(1, ScaleLayout.Stores).Select(n => Path.Combine(paths.Store(n), "member")),
        ];
        if (Array.Find(parts, part => !Path.Exists(part)) is { } missing)
            throw new OptionException("load", $"\"{missing}\" is missing; fill and save the cluster again");
        return Array.Find(saved.Ports, port => !LoopbackPorts.IsFree(port)) is > 0 and var taken
            ? throw new OptionException("load", $"the saved cluster needs port {taken} of 127.0.0.1, which another program uses")
            : saved;
    }

    /// <summary>A run works on a copy, so each one begins with the same cluster.</summary>
    public static void CopyTo(ClusterPaths paths, string folder, string side)
    {
        var saved = new ClusterPaths(Path.Combine(folder, side));
        paths.CreateFolders();
        Copy(saved.Pki, paths.Pki);
        for (var n = 1; n <= ScaleLayout.Stores; n++) Copy(saved.Store(n), paths.Store(n));
    }

    /// <param name="paths">The state of a cluster that has ended, inside <paramref name="folder"/>. It is moved.</param>
    public void Write(ClusterPaths paths, string folder, string side)
    {
        File.WriteAllText(Path.Combine(paths.Root, FileName), JsonSerializer.Serialize(this, Json));
        Directory.Move(paths.Root, Path.Combine(folder, side));
    }

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to, File.GetUnixFileMode(from));
        foreach (var file in Directory.EnumerateFiles(from)) File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        foreach (var inner in Directory.EnumerateDirectories(from)) Copy(inner, Path.Combine(to, Path.GetFileName(inner)));
    }
}
