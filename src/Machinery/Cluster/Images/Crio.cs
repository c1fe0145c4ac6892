using System.Net.Sockets;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Images;

/// <summary>A running CRI-O. It has no call to import an image, so skopeo writes to its storage.</summary>
/// <param name="Storage">What precedes the name of an image there, for skopeo.</param>
internal sealed record Crio(string Storage, string CgroupDriver)
{
    public const string Skopeo = "skopeo";

    /// <summary>Asks for the configuration, which CRI-O serves over HTTP on the socket of the CRI.</summary>
    /// <returns>Null if no CRI-O responds.</returns>
    public static async Task<Crio?> FindAsync(string socket, CancellationToken cancellationToken)
    {
        using var connection = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        using var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = async (_, stop) =>
            {
                await connection.ConnectAsync(new UnixDomainSocketEndPoint(socket), stop).ConfigureAwait(false);
                return new NetworkStream(connection);
            },
        };
        using var http = new HttpClient(handler) { Timeout = TimeSpan.FromSeconds(20) };
        try
        {
            return Parse(await http.GetStringAsync(new Uri("http://localhost/config"), cancellationToken).ConfigureAwait(false));
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <param name="config">TOML as CRI-O prints it, with one setting on each line.</param>
    internal static Crio? Parse(string config)
    {
        var settings = config.Split('\n').Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
            .ToLookup(pair => pair[0], pair => pair[^1].Trim('"'));
        if (settings["root"].FirstOrDefault() is not { } root || settings["cgroup_manager"].FirstOrDefault() is not { } cgroups)
            return null;
        var driver = settings["storage_driver"].FirstOrDefault() is [_, ..] name ? name + "@" : "";
        return new Crio($"containers-storage:[{driver}{root}+{settings["runroot"].FirstOrDefault()}]", cgroups);
    }

    /// <summary>Imports those archives of <see cref="ImageArchive"/> with an image that is missing.</summary>
    /// <returns>False if all images were present.</returns>
    public async Task<bool> ImportAsync(IEnumerable<string> archives, CancellationToken cancellationToken)
    {
        var isNew = false;
        foreach (var archive in archives)
        {
            var names = ImageArchive.NamesIn(archive);
            var found = await Task.WhenAll(names.Select(name => RunAsync(["inspect", "--raw", Storage + name], cancellationToken)))
                .ConfigureAwait(false);
            if (found.All(image => image.ExitCode == 0)) continue;
            foreach (var name in names) await ImportAsync(archive, name, name, cancellationToken).ConfigureAwait(false);
            isNew = true;
        }

        return isNew;
    }

    /// <summary>Imports one image of such an archive under a name, which another image may have had.</summary>
    public async Task ImportAsync(string archive, string image, string name, CancellationToken cancellationToken) =>
        (await CopyAsync($"docker-archive:{archive}:{image}", name, cancellationToken).ConfigureAwait(false)).Require();

    /// <inheritdoc cref="NodeImages.LoadAsync"/>
    public async Task LoadAsync(string archive, string? alias, IReadOnlyDictionary<string, string> fullNames,
        CancellationToken cancellationToken)
    {
        foreach (var (source, full) in PlanCopies(archive, alias, fullNames))
        {
            var docker = await CopyAsync($"docker-archive:{source}", full, cancellationToken).ConfigureAwait(false);
            if (docker.ExitCode == 0) continue;
            var oci = await CopyAsync($"oci-archive:{source}", full, cancellationToken).ConfigureAwait(false);
            if (oci.ExitCode != 0) throw new ClusterException((docker.Error + oci.Error).Trim());
        }
    }

    /// <summary>One copy for each name. An archive with an alias has only one image, which need not have a name of its own.</summary>
    internal static IEnumerable<(string Source, string Name)> PlanCopies(string archive, string? alias,
        IReadOnlyDictionary<string, string> fullNames) => alias is not null
        ? fullNames.Values.Append(alias).Select(name => (archive, name))
        : fullNames.Select(name => (fullNames.Count == 1 ? archive : $"{archive}:{name.Key}", name.Value));

    private static Task<ToolResult> RunAsync(string[] arguments, CancellationToken cancellationToken) =>
        Tool.RunAsync(Skopeo, arguments, cancellationToken: cancellationToken);

    private Task<ToolResult> CopyAsync(string source, string name, CancellationToken cancellationToken) =>
        RunAsync(["copy", "--quiet", source, Storage + name], cancellationToken);
}
