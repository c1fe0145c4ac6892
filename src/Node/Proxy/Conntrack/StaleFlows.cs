using System.Globalization;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.Conntrack;

/// <summary>The UDP flows of all clients that have asked for one address and port, and are answered from one address and port.</summary>
internal sealed record UdpPath(string Address, int Port, string ServerIp, int ServerPort)
{
    public bool IsTranslated => (Address, Port) != (ServerIp, ServerPort);

    /// <param name="line">From <c>list-udp-flows.sh</c>.</param>
    public static UdpPath Parse(string line)
    {
        var words = line.Split(' ');
        return new(words[0], Number(words[1]), words[2], Number(words[3]));

        static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
    }
}

/// <summary>UDP has no connection to close, so a flow keeps going to an endpoint that is gone, or to nowhere. As in kube-proxy, a flow to
/// a Service is stale unless one of that port's serving endpoints answers it. All other flows stay, because a server may know its client
/// by the source port. Pure.</summary>
internal static class StaleFlows
{
    /// <param name="former">Earlier ports. What they have translated is stale too, if no port has its entrance any longer.</param>
    /// <returns>The arguments of <c>conntrack</c> that delete the stale flows.</returns>
    public static IEnumerable<string[]> Deletions(
        IEnumerable<UdpPath> paths, IEnumerable<ServicePortState> ports, IEnumerable<ServicePortState> former, IpFamily family)
    {
        var serving = ports.Select(port => (Port: port, Endpoints: ServingEndpoints(port)))
            .Concat(former.Select(port => (Port: port, Endpoints: new HashSet<(string, int)>())))
            .SelectMany(known => known.Port.Entrances.Select(entrance => (entrance, known.Endpoints)))
            .ToLookup(known => known.entrance, known => known.Endpoints);
        string[] command = ["-D", "-f", NameOf(family), "-p", "udp"];

        // Each deletion takes a run of the program, and a pod can serve thousands of ports.
        return paths.GroupBy(path => (path.ServerIp, path.IsTranslated)).SelectMany(IEnumerable<string[]> (server) =>
            server.Key.IsTranslated && server.All(IsStale)
                ? [[.. command, "--dst-nat", "--reply-src", server.Key.ServerIp]]
                : server.Where(IsStale).Select(string[] (path) => [.. command, .. Filter(path)]));

        bool IsStale(UdpPath path)
        {
            var address = serving.Contains((path.Address, "udp", path.Port)) ? path.Address : "";
            var endpoints = serving[(address, "udp", path.Port)];
            if (endpoints.Any(set => set.Contains((path.ServerIp, path.ServerPort))))
                return false;

            return path.IsTranslated ? endpoints.Any() : endpoints.Any(set => set.Count > 0);
        }
    }

    /// <summary>As <c>conntrack</c> calls the family.</summary>
    public static string NameOf(IpFamily family) => family == IpFamily.V6 ? "ipv6" : "ipv4";

    private static HashSet<(string, int)> ServingEndpoints(ServicePortState port) =>
        [.. port.Endpoints.Where(e => e.Ready || e.IsServingTerminating).Select(e => (e.Ip, e.Port))];

    private static string[] Filter(UdpPath path) =>
    [
        "--orig-dst", path.Address, "--orig-port-dst", $"{path.Port}",
        "--reply-src", path.ServerIp, "--reply-port-src", $"{path.ServerPort}",
    ];
}
