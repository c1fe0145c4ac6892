using Microsoft.AspNetCore.Http;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>What a request to the kubelet's port needs, and which certificates are accepted even while no API server answers.</summary>
public static class KubeletAuthorization
{
    private static readonly string[] Users = ["kube-apiserver-kubelet-client"];
    private static readonly string[] Groups = ["system:masters", "kubeadm:cluster-admins"];

    /// <summary>The verb that the user needs on one of these subresources of the node. Only known paths count as reading, because a
    /// session by WebSocket also starts with GET.</summary>
    public static (string Verb, string[] Subresources) PermissionFor(HttpRequest request) =>
        (HttpMethods.IsGet(request.Method) ? request.Path.Value?.Split('/').ElementAtOrDefault(1) : null) switch
        {
            "metrics" => ("get", ["metrics"]),
            "logs" => ("get", ["log"]),
            "stats" => ("get", ["stats"]),
            "pods" or "runningpods" => ("get", ["pods", "proxy"]),
            "healthz" => ("get", ["healthz", "proxy"]),
            "configz" => ("get", ["configz", "proxy"]),
            "containerLogs" => ("get", ["proxy"]),
            _ => ("create", ["proxy"]),
        };

    /// <summary>The API server and the cluster's administrators may do everything.</summary>
    public static bool Allows(string user, IReadOnlyCollection<string> groups) => Users.Contains(user) || groups.Any(Groups.Contains);

    /// <summary>The group <c>system:monitoring</c> may read metrics, so that kubelets do not appear to fail with the API server.
    /// </summary>
    public static bool AllowsMonitoring(IReadOnlyCollection<string> groups, HttpRequest request) =>
        groups.Contains("system:monitoring") && HttpMethods.IsGet(request.Method) && request.Path.StartsWithSegments("/metrics");
}
