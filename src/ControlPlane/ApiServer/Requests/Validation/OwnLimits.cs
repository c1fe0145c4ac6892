using MiniKube.Machinery.Api;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>The limits on the parts of objects that Kubernetes does not have. One object must not slow down the scheduler, a controller or
/// every node. <see cref="FieldErrors"/> applies them.</summary>
public static class OwnLimits
{
    private const string NoLimit = "Only the size of the object is limited.";

    public static readonly Limit ListItems = new("items-per-list", ApiLimits.ListItems, "items")
    {
        IsForTenants = true,
        Rule = "Any list in an object of a built-in kind, because many components compare items with each other. More get 413.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit PodContainers = new("containers-per-pod", ApiLimits.PodContainers, "containers")
    {
        IsForTenants = true,
        Rule = "Containers of all kinds, also in a template. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit PodVolumes = new("volumes-per-pod", ApiLimits.PodVolumes, "volumes")
    {
        IsForTenants = true,
        Rule = "The volumes of a pod or template. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit PodResourceNames = new("resources-per-pod", ApiLimits.PodResourceNames, "names")
    {
        IsForTenants = true,
        Rule = "The different resources, such as cpu, that the containers of a pod name. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit DnsOptions = new("dns-options-per-pod", 100, "options")
    {
        IsForTenants = true,
        Rule = "The options in dnsConfig. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit AffinityTerms = new("affinity-terms", 100, "terms")
    {
        IsForTenants = true,
        Rule = "The terms of pod affinity, and those of anti-affinity. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit SelectorTerms = new("selector-terms", ApiLimits.SelectorTerms, "keys and values")
    {
        IsForTenants = true,
        Rule = "A label selector, or all selectors of a pod's affinity, anti-affinity or spread constraints. Each is compared with "
            + "every object. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit SelectorLabels = new("labels-per-spec", ApiLimits.SelectorTerms / 2, "labels")
    {
        IsForTenants = true,
        Rule = "A map of labels in a spec, such as a selector or those of a template. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit LabelKeys = new("match-label-keys", 100, "keys")
    {
        IsForTenants = true,
        Rule = "The matchLabelKeys, and the mismatchLabelKeys, of an affinity term or a spread constraint. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit ServicePorts = new("ports-per-service", 1000, "ports")
    {
        IsForTenants = true,
        Rule = "The ports of a Service. Each needs several packet filter rules on every node. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit SourceRanges = new("source-range-rules", 5000, "rules")
    {
        IsForTenants = true,
        Rule = "The source ranges of a Service, times its ports. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit PolicyItems = new("network-policy-items", 1000, "items")
    {
        IsForTenants = true,
        Rule = "The ports, and the peers, in a rule of a NetworkPolicy. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit PolicyExceptions = new("network-policy-exceptions", 100, "ranges")
    {
        IsForTenants = true,
        Rule = "The exceptions of an ipBlock. Each needs a packet filter rule. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit ClaimTemplates = new("claim-templates", 50, "templates")
    {
        IsForTenants = true,
        Rule = "The claim templates of a StatefulSet. Each takes a request of the controller for each pod. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit AutoscalerMetrics = new("metrics-per-autoscaler", 100, "metrics")
    {
        IsForTenants = true,
        Rule = "The metrics of a HorizontalPodAutoscaler. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit NodeResources = new("resources-per-node", 1000, "resources")
    {
        IsForTenants = true,
        Rule = "The resources in a node's capacity, and those in allocatable. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit DefinitionVersions = new("versions-per-definition", 100, "versions")
    {
        IsForTenants = true,
        Rule = "The versions of a CustomResourceDefinition. Each has a cache. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit PrinterColumns = new("printer-columns", 100, "columns")
    {
        IsForTenants = true,
        Rule = "The columns of a version of a CustomResourceDefinition. More get 422.",
        InKubernetes = NoLimit,
    };

    public static readonly Limit ListKeys = new("keys-per-list", 16, "keys")
    {
        IsForTenants = true,
        Rule = "The x-kubernetes-list-map-keys of a schema. More get 422.",
        InKubernetes = NoLimit,
    };
}
