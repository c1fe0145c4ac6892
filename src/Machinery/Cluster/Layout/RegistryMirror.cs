using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>A server that nodes ask for the images of a registry first. If it fails, they ask the registry.</summary>
/// <param name="Registry">As in the names of images: <c>docker.io</c>, <c>registry.example.com:5000</c>.</param>
internal sealed partial record RegistryMirror(string Registry, Uri Server)
{
    private const string Header = "# Written by `mk up --registry-mirror`. Remove this line to keep your own changes.\n";
    private const string FileName = "hosts.toml";
    private const string MachineCertificates = "/etc/containerd/certs.d";

    /// <param name="text"><c>URL</c> for Docker Hub, or <c>REGISTRY=URL</c>.</param>
    /// <exception cref="ClusterException">It is not valid.</exception>
    public static RegistryMirror Parse(string text)
    {
        var (registry, url) = text.Split('=', 2) is [var name, var rest] && !name.Contains('/') ? (name, rest) : ("docker.io", text);
        if (!RegistryName().IsMatch(registry) || !Uri.TryCreate(url, UriKind.Absolute, out var server)
            || server is not { Scheme: "http" or "https", Query: "", Fragment: "" })
            throw new ClusterException(
                $"--registry-mirror must be URL or REGISTRY=URL, such as ghcr.io=https://mirror.example.com, not \"{text}\"");
        if (server.UserInfo.Length > 0)
            throw new ClusterException(
                $"--registry-mirror must not contain a user or password; run `sudo docker login {server.Authority}` on each machine");
        if (server.IsLoopback || server.Host == IPAddress.Any.ToString())
            throw new ClusterException($"--registry-mirror {text}: on a node, {server.Host} is the node itself; "
                + "use another address of this machine, such as the first one of --node-cidr");
        return new RegistryMirror(registry is "index.docker.io" or "registry-1.docker.io" ? "docker.io" : registry, server);
    }

    /// <summary>Writes containerd's file for each registry, and removes those that an earlier call has written for others. The user's
    /// own files stay.</summary>
    /// <param name="certificates">Has a folder for each host with a private CA, named like <c>mirror.example.com:5000</c>.</param>
    public static void Write(string folder, IEnumerable<RegistryMirror> mirrors, string certificates = MachineCertificates)
    {
        var files = mirrors.Distinct().GroupBy(m => m.Registry)
            .ToDictionary(g => Path.Combine(folder, g.Key, FileName),
                g => Header + string.Concat(g.Select(m => m.Entry + m.CaSetting(certificates))));
        var existing = Directory.Exists(folder) ? Directory.GetDirectories(folder) : [];
        foreach (var stale in existing.Select(f => Path.Combine(f, FileName)).Except(files.Keys).Where(IsOurs)) File.Delete(stale);
        // An empty file is what a power cut has left of ours.
        foreach (var (file, text) in files.Where(f => !IsUsers(f.Key) || RegularFiles.ReadEnd(f.Key) is ""))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            RegularFiles.Replace(file, text);
        }
    }

    /// <exception cref="ClusterException">The user has written a file for the registry, so the mirror would have no effect.</exception>
    public void RequireWritable(string folder)
    {
        if (Path.Combine(folder, Registry, FileName) is var file && IsUsers(file))
            throw new ClusterException($"--registry-mirror would replace {file}; add the mirror to that file instead, or remove the file");
    }

    /// <summary>containerd appends <c>/v2</c>, unless it is told that the path is complete.</summary>
    private string Entry => $"""
        [host."{Server.AbsoluteUri.TrimEnd('/')}"]
          capabilities = ["pull", "resolve"]
          override_path = {(Server.AbsolutePath.Contains("/v2/", StringComparison.Ordinal) ? "true" : "false")}

        """;

    /// <summary>containerd trusts these certificates for this mirror only, in addition to those of the system.</summary>
    private string CaSetting(string certificates)
    {
        var files = FolderListing.Files(Path.Combine(certificates, Server.Authority), "*.crt");
        var list = string.Join(", ", files.Order(StringComparer.Ordinal).Select(file => $"\"{JsonEncodedText.Encode(file)}\""));
        return list.Length == 0 ? "" : $"  ca = [{list}]\n";
    }

    private static bool IsUsers(string file) => File.Exists(file) && !IsOurs(file);

    private static bool IsOurs(string file) => RegularFiles.ReadEnd(file)?.StartsWith(Header, StringComparison.Ordinal) == true;

    [GeneratedRegex(@"\A[a-z0-9]([a-z0-9.-]*[a-z0-9])?(:[0-9]{1,5})?\z")]
    private static partial Regex RegistryName();
}
