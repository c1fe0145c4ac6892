using System.Net;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Services;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Node.Proxy.Protections;

/// <summary>Limits the connections that the pods of this node have to API servers, so that the kubelet can still connect.</summary>
internal sealed partial class ApiConnections(string nodeName, ICommandRunner commands, IEventRecorder events)
{
    private const string Chain = "MK-POD-LIMIT";
    private const string Comment = "connections of pods to API servers";

    /// <summary>Each pod is always allowed this many, so that one pod cannot lock out the others.</summary>
    private const int OwnConnections = 4;

    private static readonly Limit Connections = new("api-connections-of-pods", 400, "connections")
    {
        IsForTenants = true,
        Amount = "4 connections for each pod, and 400 more for all pods of a node",
        Rule = "The connections of pods to an API server or its load balancer. The kernel resets further ones, and the Node gets the "
            + "event ConnectionsRefused.",
        InKubernetes = "No limit.",
    };

    private bool _hasRules;

    /// <param name="servers">The addresses of the API servers and their load balancer.</param>
    /// <param name="includesOwnNode">Whether connections to an API server on this node are limited, too.</param>
    public void AddTo(RuleSet rules, IReadOnlyList<string> podCidrs, IEnumerable<IPEndPoint> servers, bool includesOwnNode)
    {
        rules.Filter.Declare(Chain);
        foreach (var (server, cidr) in servers.SelectMany(server => podCidrs.Select(cidr => (server, cidr))))
        {
            rules.Filter.Add(Chain, new Rule
            {
                Source = cidr,
                Destination = server.Address.ToString(),
                Protocol = "tcp",
                Comment = Comment,
                Match = $"-m tcp --dport {server.Port} "
                    + $"-m connlimit --connlimit-above {OwnConnections} --connlimit-mask 32 --connlimit-saddr "
                    + $"-m connlimit --connlimit-above {Connections.Max} --connlimit-mask 0 --connlimit-saddr",
                Target = "REJECT --reject-with tcp-reset",
            });
        }

        var jump = new Rule { Comment = Comment, Match = "-m conntrack --ctstate NEW", Target = Chain }.ToString();
        rules.Jumps.Add(new Jump("filter", "FORWARD", jump));
        if (includesOwnNode) rules.Jumps.Add(new Jump("filter", "INPUT", jump));
        _hasRules = podCidrs.Count > 0;
    }

    /// <summary>Reports whether the kernel has refused a connection since the last call.</summary>
    public async Task ReportAsync(CancellationToken cancellationToken)
    {
        if (!_hasRules) return;
        var counters = await commands.RunAsync("iptables", ["-w", "-L", Chain, "-Z", "-n", "-v", "-x"], null, cancellationToken);
        if (!UsedRule().IsMatch(counters.Output)) return;
        var node = new KubeNode { Metadata = new() { Name = nodeName, Uid = nodeName } };
        events.Event(node, "Warning", "ConnectionsRefused", Connections.Refuse("Pods have too many connections to the API servers"));
    }

    [GeneratedRegex(@"^\s*[1-9]\d*\s+\d+\s+REJECT", RegexOptions.Multiline)]
    private static partial Regex UsedRule();
}
