namespace MiniKube.Addons.Gateway.Routing;

/// <summary>What a listener does with a connection.</summary>
internal enum ListenerMode
{
    /// <summary>It routes each request.</summary>
    Http,

    /// <summary>It passes the bytes on unchanged, including those of TLS.</summary>
    Passthrough,

    /// <summary>It ends TLS, and passes the bytes on.</summary>
    Terminate,
}

/// <param name="IsOptional">Whether a client without a valid certificate is served too.</param>
internal sealed record ClientValidation(Authorities Authorities, bool IsOptional);

/// <summary>The routes of one listener, by host name.</summary>
internal sealed record ListenerRoutes(HostTable<Route> Routes, ListenerMode Mode = ListenerMode.Http)
{
    /// <summary>Null if clients need no certificate.</summary>
    public ClientValidation? Clients { get; init; }

    /// <summary>The route of a connection. Of several routes for a name, the oldest gets all connections.</summary>
    public Route? RouteFor(string serverName) => Routes.Find(serverName).FirstOrDefault().Values?[0];
}

/// <summary>A feature of a connection: what its TLS handshake has established.</summary>
/// <param name="ServerName">In lower case; empty if the client gave none.</param>
/// <param name="Clients">What the client's certificate was checked against; null if it was not asked for one.</param>
internal sealed record Handshake(string ServerName, ClientValidation? Clients)
{
    public static Handshake None { get; } = new("", null);

    public static string Normalize(string? serverName) => (serverName ?? "").TrimEnd('.').ToLowerInvariant();
}
