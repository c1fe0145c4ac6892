using System.Net;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Dns.Logging;

namespace MiniKube.Addons.Dns.Forwarding;

/// <summary>Gives the forwarder the name servers of a file whenever they change, and checks each new set for loops. It reads the file by
/// its path again and again, which also works if that is replaced, or is a link or a mount.</summary>
internal sealed class ResolverWatch(string file, Forwarder forwarder, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <param name="servers">Those that the forwarder was created with.</param>
    public async Task RunAsync(IReadOnlyList<IPEndPoint> servers, CancellationToken cancellationToken)
    {
        while (true)
        {
            using var outdated = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var check = forwarder.RefuseLoopsAsync(outdated.Token);
            servers = await WaitForChangeAsync(servers, cancellationToken);
            await outdated.CancelAsync();
            await check.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            forwarder.Use(servers);
            var names = ResolverFile.Describe(servers);
            log.NameServersChanged(names);
        }
    }

    private async Task<IReadOnlyList<IPEndPoint>> WaitForChangeAsync(IReadOnlyList<IPEndPoint> known, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (Read() is { } servers && !servers.SequenceEqual(known)) return servers;
            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    /// <summary>Null if the file is missing or empty, as it is while somebody writes it.</summary>
    private IReadOnlyList<IPEndPoint>? Read()
    {
        try
        {
            return File.ReadAllText(file) is { Length: > 0 } text ? ResolverFile.NameServers(text) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
