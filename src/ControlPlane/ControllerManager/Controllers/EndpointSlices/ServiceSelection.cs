using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;

/// <summary>Matches Services and pods, in namespaces that may have thousands of them.</summary>
internal static class ServiceSelection
{
    public const string BySelector = "selector";

    /// <summary>One label of the selector is enough for the index, because a selected pod has all of them.</summary>
    public static IEnumerable<string> IndexKeys(Service service) =>
        ServicePods.IsManaged(service) ? [KeyOf(service.Namespace, service.Spec!.Selector!.First())] : [];

    /// <param name="services">Must have the index <see cref="BySelector"/>.</param>
    public static IEnumerable<Service> ServicesOf(Pod pod, ILister<Service> services) => pod.Labels
        .SelectMany(label => services.ByIndex(BySelector, KeyOf(pod.Namespace, label)))
        .Where(service => Selector.Matches(service.Spec!.Selector!, pod.Labels));

    /// <summary>Replicas share one instance of their labels and mostly follow each other, so the last result is reused.</summary>
    /// <param name="service">Must have a selector.</param>
    public static List<Pod> PodsOf(Service service, ILister<Pod> pods)
    {
        var (selected, matches) = (new List<Pod>(), false);
        IReadOnlyDictionary<string, string>? previous = null;
        foreach (var pod in pods.InNamespace(service.Namespace))
        {
            var labels = pod.Labels;
            if (!ReferenceEquals(labels, previous)) (previous, matches) = (labels, Selector.Matches(service.Spec!.Selector!, labels));
            if (matches) selected.Add(pod);
        }

        return selected;
    }

    private static string KeyOf(string ns, KeyValuePair<string, string> label) => $"{ns}/{label.Key}={label.Value}";
}
