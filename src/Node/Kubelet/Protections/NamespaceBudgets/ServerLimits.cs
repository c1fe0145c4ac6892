using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Server;

namespace MiniKube.Node.Kubelet.Protections.NamespaceBudgets;

/// <summary>Limits the connections, log streams and sessions of the kubelet's port.</summary>
public sealed class ServerLimits(InputTurns turns) : IServerFilters, IConnectionSlots
{
    /// <summary>Pods can connect to the port without a certificate. An API server has a connection for each session and log.</summary>
    public static readonly Limit Connections = new("kubelet-connections", 5000, "connections")
    {
        Rule = "The connections to a kubelet's port. At the limit, a client that has fewer than others takes over one of theirs.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit Logs = new("node-log-streams", 2000, "streams")
    {
        IsForTenants = true,
        Rule = "The log streams of a node. The pods of one namespace get at most a fifth, and less if others use much. Further ones get "
            + "429.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit Sessions = new("node-sessions", 1000, "sessions")
    {
        IsForTenants = true,
        Rule = "The exec, attach and port-forward sessions of a node. The pods of one namespace get at most a fifth, and less if others "
            + "use much. An exec counts until its command has ended, and an attach until its container has, even if the client has "
            + "left, because containerd keeps 1 to 3 MB for each. Further ones get 429.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit Forwarded = new("node-forwarded-connections", 2000, "connections")
    {
        IsForTenants = true,
        Rule = "The connections that a node forwards to pods, at most 256 of them in one session. The pods of one namespace get at most "
            + "a fifth, and less if others use much. Further ones get 429, or an error in their session.",
        InKubernetes = "No limit.",
    };

    private readonly NamespaceShares _logs = new(Logs, "log streams");
    private readonly NamespaceShares _sessions = new(Sessions, "exec, attach and port-forward sessions",
        ". A session counts until its command or container has ended, even if its client has left");

    private readonly NamespaceShares _forwarded = new(Forwarded, "forwarded connections");

    /// <summary>If false, only the connections are limited.</summary>
    public bool MultiTenant { get; init; } = true;

    public IConnectionSlots ForwardedConnections => this;

    public IDisposable? Enter(string ns) => MultiTenant ? _forwarded.Enter(ns) : null;

    public ConnectionDelegate ForConnections(ConnectionDelegate serve) => new ConnectionShares(Connections).Limit(serve);

    public RequestDelegate ForLogs(RequestDelegate serve) => MultiTenant ? _logs.Limit(serve) : serve;

    public RequestDelegate ForSessions(RequestDelegate serve) => !MultiTenant ? serve : _sessions.Limit(http =>
    {
        turns.Limit(http, (string)http.Request.RouteValues["ns"]!);
        return serve(http);
    });
}
