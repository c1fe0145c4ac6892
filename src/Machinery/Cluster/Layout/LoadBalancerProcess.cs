using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Protections;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>HAProxy in TCP mode in front of the API servers. Its health check leaves out KMS plugins and the store, because an API server
/// still serves reads without them, unless another server reaches the store. A server that fails the check loses all its connections, so a
/// busy one has time to respond: the TLS handshake of the check must be complete within both <c>timeout connect</c> and <c>inter</c>.
/// </summary>
public static class LoadBalancerProcess
{
    public static ProcessSpec Of(ClusterPlan plan, ClusterPaths paths) => new()
    {
        Name = "haproxy",
        Kind = ProcessKind.LoadBalancer,
        FileName = "haproxy",
        Address = plan.Network.ServerUrl,
        HealthUrl = plan.Network.ServerUrl + "/livez",
        LogFile = paths.Log("haproxy"),
        Arguments = ["-db", "-f", ConfigFile(paths)],
    };

    public static string ConfigFile(ClusterPaths paths) => Path.Combine(paths.Conf, "haproxy.cfg");

    public static string Config(ClusterPlan plan) => Config([], [$"{plan.Network.ControlPlane}:{ClusterNetwork.LoadBalancerPort}",
            $"127.0.0.1:{ClusterNetwork.LoadBalancerPort}"],
        [.. Enumerable.Range(1, plan.Spec.ApiServers).Select(plan.Addresses.ApiServer).Select(server => $"{server.Host}:{server.Port}")]);

    /// <param name="globals">Further lines of the section <c>global</c>.</param>
    /// <param name="servers">The address of each API server, perhaps followed by options. The n-th is called <c>apiserver-n</c>.</param>
    internal static string Config(string[] globals, string[] addresses, string[] servers) => $"""
        global
          nbthread 1
          maxconn {ProcessLimits.Connections.Max}{string.Concat(globals.Select(line => $"\n  {line}"))}

        defaults
          mode tcp
          timeout connect 4s
          timeout client 2h
          timeout server 2h
          timeout client-fin 10s
          timeout server-fin 10s
          timeout check 5s
          option clitcpka
          clitcpka-idle 20s
          option srvtcpka
          option redispatch 1
          retries 3

        frontend kubernetes
        {string.Join('\n', addresses.Select(address => $"  bind {address}"))}
          default_backend apiservers

        {(servers is [var only] ? OnlyBackend(only) : Backends(servers))}

        """;

    /// <summary>With no other server to turn to, clients are better off waiting for a slow one. So failed checks only keep it out of
    /// service until it is ready: at the start, and after it has refused a connection.</summary>
    private static string OnlyBackend(string address) => $"""
        backend apiservers
          option httpchk
          http-check send meth GET uri "/readyz?exclude=etcd&exclude=kms-providers" ver HTTP/1.1 hdr Host localhost
          http-check expect status 200
          default-server check check-ssl verify none inter 4s downinter 500ms fall 1000000 rise 1
          server apiserver-1 {address} observe layer4 error-limit 1 on-error mark-down on-marked-down shutdown-sessions
        """;

    /// <summary>Only <c>apiservers</c> gets connections. Its check includes the store only while the backend named after the server is
    /// down: when the server has lacked the store for at least 12 seconds during which <c>with-store</c> was not empty. Servers do not
    /// notice at the same time that the store has lost or regained its quorum, and that must not close any connections. The checks run
    /// one after the other, so removing a server takes about 20 to 30 seconds in all.</summary>
    private static string Backends(string[] servers)
    {
        const string Check = "check check-ssl verify none inter 4s fastinter 500ms downinter 500ms fall 2 rise 1";
        const string Send = "http-check send meth GET uri-lf \"/readyz?exclude=%[var(check.exclude)]&exclude=kms-providers\""
            + " ver HTTP/1.1 hdr Host localhost";
        return $"""
            backend apiservers
              balance leastconn
              option httpchk
              http-check set-var(check.exclude) srv_name,nbsrv,bool,iif(etcd,none)
              {Send}
              http-check expect status 200
              default-server {Check} observe layer4 error-limit 1 on-error mark-down on-marked-down shutdown-sessions
            {ForEach((name, address) => $"  server {name} {address}")}

            backend with-store
              option httpchk
              http-check send meth GET uri "/readyz?exclude=kms-providers" ver HTTP/1.1 hdr Host localhost
              http-check expect status 200
            {ForEach((name, address) => $"  server {name} {address} {Check}")}

            {ForEach(OwnBackend)}
            """;

        static string OwnBackend(string name, string address) => $"""
            backend {name}
              option httpchk
              http-check set-var(check.exclude) nbsrv(with-store),bool,iif(none,etcd)
              {Send}
              http-check expect status 200
              server {name} {address} check check-ssl verify none inter 4s downinter 500ms fall 4 rise 1
            """;

        string ForEach(Func<string, string, string> line) =>
            string.Join('\n', servers.Select((server, i) => line($"apiserver-{i + 1}", server)));
    }
}
