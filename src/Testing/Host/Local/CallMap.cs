using System.Net;
using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Local;

/// <summary>Does the work of the cluster's DNS and of kube-proxy for one state of the cluster. Unlike Kubernetes, it ignores whether pods
/// are ready, because the program that answers for them is.</summary>
/// <param name="pods">Those that have not ended.</param>
internal sealed class CallMap(IReadOnlyList<Service> services, IReadOnlyList<Pod> pods, IReadOnlyList<string> namespaces)
{
    private const string DefaultNamespace = "default";

    public CallResult Resolve(string name, Answers answers) => name.Split('.') switch
    {
        [var service, var ns, "svc", "cluster", "local"] => ResolveService(ns, service, answers),
        [var host, var service, var ns, "svc", "cluster", "local"] when Find(ns, service) is { } found =>
            AddressesOf(PodsOf(found).Where(pod => (pod.Spec!.Hostname == host && pod.Spec.Subdomain == service) || IsAt(pod, host))),
        [var host, var ns, "pod", "cluster", "local"] => AddressesOf(pods.Where(pod => pod.Namespace == ns && IsAt(pod, host))),
        _ => new(),
    };

    /// <summary>The API server and local programs come before the answers, so that a wide pattern does not take their calls.</summary>
    public CallResult Route(IPAddress address, int port, Answers answers, IReadOnlyList<LocalSession> sessions, int apiServerPort)
    {
        var text = address.ToString();
        if (services.FirstOrDefault(s => s.Spec?.ClusterIPs?.Contains(text, StringComparer.Ordinal) == true) is { } service)
        {
            if (service is { Namespace: DefaultNamespace, Name: "kubernetes" }) return new(Port: port == 443 ? apiServerPort : null);
            return sessions.FirstOrDefault(session => session.TargetOf(service, port) is not null) is { } serving
                ? new(Port: serving.TargetOf(service, port), Socket: serving.SocketPath)
                : new(Port: AnswerFor(service, port, answers), Called: NameOf(AnswerRule.OfService, service.Namespace, service.Name));
        }

        if (pods.FirstOrDefault(pod => pod.Status?.PodIP == text) is { } called)
        {
            return sessions.FirstOrDefault(session => session.Workload.Owns(called)) is { } owner
                ? new(Port: port, Socket: owner.SocketPath)
                : new(Port: AnswerFor(called, port, answers), Called: NameOf(AnswerRule.OfPod, called.Namespace, PatternOf(called)));
        }

        return answers.ServiceAt(address) is var (ns, name)
            ? new(Port: answers.Find(AnswerRule.OfService, ns, name, port), Called: NameOf(AnswerRule.OfService, ns, name))
            : new();
    }

    /// <summary>The local port of the answer for a Service, or else for one of its pods.</summary>
    public int? AnswerFor(Service service, int port, Answers answers) =>
        answers.Find(AnswerRule.OfService, service.Namespace, service.Name, port) ?? PodsOf(service)
            .SelectMany(pod => PortsOf(pod, service).Where(pair => pair.OfService == port)
                .Select(pair => answers.Find(AnswerRule.OfPod, pod.Namespace, pod.Name, pair.OfPod)))
            .FirstOrDefault(found => found is not null);

    /// <summary>The local port of the answer for a pod, or else for one of its Services.</summary>
    public int? AnswerFor(Pod pod, int port, Answers answers) =>
        answers.Find(AnswerRule.OfPod, pod.Namespace, pod.Name, port) ?? services.Where(service => Selects(service, pod))
            .SelectMany(service => PortsOf(pod, service).Where(pair => pair.OfPod == port).Select(pair => pair.OfService)
                .Concat(ServicePods.IsHeadless(service) ? [port] : [])
                .Select(number => answers.Find(AnswerRule.OfService, service.Namespace, service.Name, number)))
            .FirstOrDefault(found => found is not null);

    private static IEnumerable<(int OfService, int OfPod)> PortsOf(Pod pod, Service service) => ServicePods.TargetPorts(pod, service)
        .Where(target => target.Port.Protocol is null or "TCP").Select(target => (target.Port.Port, target.Number));

    private static bool Selects(Service service, Pod pod) =>
        service.Namespace == pod.Namespace && ServicePods.IsManaged(service) && Selector.Matches(service.Spec!.Selector!, pod.Labels);

    private static bool IsAt(Pod pod, string label) => pod.Status?.PodIP == label.Replace('-', '.');

    private static bool IsVersion4(string? address) => address?.Contains('.', StringComparison.Ordinal) == true;

    private static CallResult AddressesOf(IEnumerable<Pod> found) =>
        found.Select(pod => pod.Status?.PodIP!).Where(IsVersion4).ToList() is [_, ..] addresses ? new(addresses) : new();

    private static string NameOf(string kind, string ns, string name) =>
        ns == DefaultNamespace && !name.Contains('.', StringComparison.Ordinal) ? $"{kind}/{name}" : $"{kind}/{name}.{ns}";

    /// <summary>Stands for all pods of a workload, so that it is the same in every run.</summary>
    private static string PatternOf(Pod pod) => pod.ControllerRef is { Kind: "StatefulSet" } set ? $"{set.Name}-*"
        : pod.Metadata?.GenerateName is not { Length: > 0 } prefix ? pod.Name
        : pod.Labels.GetValueOrDefault("pod-template-hash") is { } hash ? $"{prefix.Replace($"{hash}-", "", StringComparison.Ordinal)}*"
        : $"{prefix}*";

    private CallResult ResolveService(string ns, string name, Answers answers)
    {
        var service = Find(ns, name);
        if (service?.Spec?.ClusterIPs?.FirstOrDefault(IsVersion4) is { } address) return new([address]);
        if (service is not null && AddressesOf(PodsOf(service)) is { Addresses: not null } headless) return headless;
        if (answers.InventAddress(ns, name) is { } invented) return new([invented]);

        // With the search path, a name such as example.com also arrives here.
        return namespaces.Contains(ns) ? new(Called: NameOf(AnswerRule.OfService, ns, name)) : new();
    }

    private Service? Find(string ns, string name) => services.FirstOrDefault(service => service.Namespace == ns && service.Name == name);

    private IEnumerable<Pod> PodsOf(Service service) => pods.Where(pod => Selects(service, pod));
}
