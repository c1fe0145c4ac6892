using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>The middleware in front of what clients can keep open on the kubelet's port.</summary>
public interface IServerFilters
{
    /// <summary>For each connection, before TLS.</summary>
    ConnectionDelegate ForConnections(ConnectionDelegate serve);

    /// <summary>For the logs of containers. The route has the parameter <c>{ns}</c>.</summary>
    RequestDelegate ForLogs(RequestDelegate serve);

    /// <summary>For exec, attach and port-forward. The route has the parameter <c>{ns}</c>.</summary>
    RequestDelegate ForSessions(RequestDelegate serve);
}

/// <summary>Admits the connections that are forwarded to pods.</summary>
public interface IConnectionSlots
{
    /// <returns>Frees the slot when disposed. Null if there is no limit.</returns>
    /// <exception cref="RequestException">There is no slot for the namespace.</exception>
    IDisposable? Enter(string ns);
}
