using System.ComponentModel;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Node.Kubelet.Volumes.Types.Nfs;

/// <summary>One call of <c>mount -t nfs</c>. Unlike Kubernetes, it also works on a node without the helper <c>mount.nfs</c>.</summary>
public sealed record NfsMount(string Server, string Export, string Target, IReadOnlyList<string> Options)
{
    private const string Helper = "/sbin/mount.nfs";

    public string Source => Server.Contains(':') && !Server.StartsWith('[') ? $"[{Server}]:{Export}" : $"{Server}:{Export}";

    /// <summary>The helper is told not to retry, in the foreground or the background, because the kubelet does.</summary>
    /// <param name="address">The server's address if there is no helper. The kernel neither resolves names nor tries versions.</param>
    public IReadOnlyList<string> Arguments(IPAddress? address)
    {
        var options = Options.SelectMany(o => o.Split(',')).Where(o => o != "bg").ToList();
        if (address is null && !Has("retry=")) options.Add("retry=0");
        if (address is not null && !Has("vers=", "nfsvers=", "v3", "v4")) options.Add("vers=4.1");
        if (address is not null && !Has("addr=")) options.Add($"addr={address}");
        return ["-t", "nfs", "-o", string.Join(',', options), "--", Source, Target];

        bool Has(params string[] prefixes) => prefixes.Any(p => options.Exists(o => o.StartsWith(p, StringComparison.Ordinal)));
    }

    /// <summary>Returns a function that runs the command, and kills it when cancelled. If the command fails, the function throws a
    /// <see cref="VolumeException"/> with its output.</summary>
    public static Func<NfsMount, CancellationToken, Task> NewRunner()
    {
        var lookups = new HostLookups(Dns.GetHostAddresses);
        return (mount, cancellationToken) => mount.RunAsync(lookups, cancellationToken);
    }

    private async Task RunAsync(HostLookups lookups, CancellationToken cancellationToken)
    {
        try
        {
            if (Source.Contains('\0')) throw new VolumeException("mount failed: the server or path contains a null character");
            var address = File.Exists(Helper) ? null : await ResolveAsync(lookups, cancellationToken);
            var arguments = Arguments(address);
            if (await ExecuteAsync(arguments, cancellationToken) is (not 0 and var status, var output))
                throw new VolumeException($"mount failed: exit status {status}\nMounting command: mount\n"
                    + $"Mounting arguments: {string.Join(' ', arguments)}\nOutput: {output}");
        }
        catch (Exception e) when (e is Win32Exception or ArgumentException)
        {
            throw new VolumeException($"mount failed: {Source}: {e.Message}", e);
        }
    }

    private static async Task<(int Status, string Output)> ExecuteAsync(IEnumerable<string> arguments, CancellationToken cancellationToken)
    {
        var result = await Programs.RunAsync(new ProcessStartInfo("mount", arguments), input: null, cancellationToken);
        return (result.ExitCode, result.Error.Trim());
    }

    private async Task<IPAddress> ResolveAsync(HostLookups lookups, CancellationToken cancellationToken) =>
        (await lookups.ResolveAsync(Server.Trim('[', ']'), owner: Server, cancellationToken)).MinBy(a => a.AddressFamily)
        ?? throw new SocketException((int)SocketError.HostNotFound);
}
