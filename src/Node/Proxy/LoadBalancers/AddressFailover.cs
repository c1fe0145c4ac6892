using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.PodNetwork;

namespace MiniKube.Node.Proxy.LoadBalancers;

/// <summary>Lets one node of a link answer for each load balancer address in that link's subnet, by an <see cref="AddressElection"/> for
/// each. It needs neither the API server nor an open port. When it ends, the node keeps its addresses.</summary>
public sealed class AddressFailover(ICommandRunner commands, OpenSocket open, TimeProvider time, ILogger log) : IDisposable
{
    private const int TicksPerRefresh = 40, TicksPerRenewal = 10;

    private readonly Dictionary<(int Index, string Mac), ArpSocket> _sockets = [];
    private Dictionary<string, Candidacy> _candidacies = [];
    private HashSet<string> _ownMacs = [];
    private IReadOnlyList<string>? _considered;
    private volatile IReadOnlyList<string>? _offered;
    private volatile string? _problem;
    private int _ticks;

    /// <summary>Why the node cannot take part, or null.</summary>
    public string? Problem => _problem;

    internal LoopbackAddresses Addresses { get; init; } = new(commands);

    /// <summary>Sets the addresses whose traffic this node can take. Until the first call, nothing is changed. Thread-safe.</summary>
    public void Offer(IReadOnlyList<string> addresses) => _offered = addresses;

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await TickAsync(cancellationToken);
            await Task.Delay(AddressElection.Tick, time, cancellationToken);
        }
    }

    public void Dispose()
    {
        foreach (var socket in _sockets.Values) socket.Dispose();
        _sockets.Clear();
    }

    internal async Task TickAsync(CancellationToken cancellationToken)
    {
        if (_offered is not { } offered) return;
        try
        {
            var isDue = ++_ticks % TicksPerRefresh == 0 && (offered.Count > 0 || _problem is not null);
            if (isDue || _considered?.SequenceEqual(offered) != true) await RefreshAsync(offered, cancellationToken);
            if (_problem is null) await ElectAsync(cancellationToken);
            if (_problem is null && _ticks % TicksPerRenewal == 0) await Addresses.RenewAsync(cancellationToken);
        }
        catch (Exception e) when (e is CommandException or SocketException)
        {
            if (_problem is null) log.AddressesNotAnnounced(e.Message);
            _problem = "cannot answer for load balancer addresses: " + e.Message;
        }
    }

    /// <summary>Finds the link of each address, and restores the addresses that somebody else has removed.</summary>
    private async Task RefreshAsync(IReadOnlyList<string> offered, CancellationToken cancellationToken)
    {
        _considered = offered;
        var links = await NodeLink.ListAsync(commands, cancellationToken);
        var held = await Addresses.ListAsync(cancellationToken);
        Dictionary<string, Candidacy> candidacies = [];
        foreach (var address in offered)
        {
            if (links.FirstOrDefault(l => IsOn(l, IPAddress.Parse(address))) is not { } link) continue;
            if (!_sockets.TryGetValue((link.Index, link.Mac), out var socket))
                _sockets[(link.Index, link.Mac)] = socket = new ArpSocket(link, open);
            candidacies[address] = _candidacies.GetValueOrDefault(address) is { } known && known.Socket == socket && _problem is null
                ? known
                : new Candidacy(new AddressElection(address, link.Mac, held.Contains(address)), socket);
        }
        foreach (var (link, socket) in _sockets.Where(s => candidacies.Values.All(c => c.Socket != s.Value)).ToList())
        {
            _sockets.Remove(link);
            socket.Dispose();
        }
        (_candidacies, _ownMacs, _problem) = (candidacies, [.. links.Select(l => l.Mac)], null);
        await Addresses.ApplyAsync(Held(), cancellationToken);
        if (!held.Order(StringComparer.Ordinal).SequenceEqual(Held())) await Addresses.RestoreAsync(cancellationToken);
    }

    private async Task ElectAsync(CancellationToken cancellationToken)
    {
        var before = Held();
        foreach (var socket in _sockets.Values)
        {
            foreach (var (address, mac) in socket.ReadSenders().Where(sender => !_ownMacs.Contains(sender.Mac)))
                if (_candidacies.GetValueOrDefault(address) is { } candidacy && candidacy.Socket == socket) candidacy.Election.Hear(mac);
        }
        var steps = _candidacies.Select(c => (Address: c.Key, c.Value.Socket, Step: c.Value.Election.Advance())).ToList();
        var held = Held();
        await Addresses.ApplyAsync(held, cancellationToken);
        if (!held.SequenceEqual(before)) log.AddressesHeld(held);
        foreach (var (address, socket, step) in steps)
        {
            if (step == ElectionStep.Announce) socket.Announce(address);
            else if (step == ElectionStep.Probe) socket.Probe(address);
        }
    }

    private List<string> Held() => [.. _candidacies.Where(c => c.Value.Election.IsHeld).Select(c => c.Key).Order(StringComparer.Ordinal)];

    private static bool IsOn(NodeLink link, IPAddress address) =>
        link is { IsUp: true, HasNeighbors: true } && link.Addresses.Any(own => own.Network.Contains(address));

    private sealed record Candidacy(AddressElection Election, ArpSocket Socket);
}
