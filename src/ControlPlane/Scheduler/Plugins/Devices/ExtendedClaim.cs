using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Devices;

/// <summary>The claim that stands for a pod's extended resources, and the containers that get each of its requests.</summary>
internal sealed class ExtendedClaim
{
    private const int MaxPrefixLength = 200;
    private readonly List<DeviceRequest> _requests = [];
    private readonly List<ContainerExtendedResourceRequest> _mappings = [];
    private readonly Container[] _containers;
    private readonly int _initCount;

    public ExtendedClaim(Pod pod, IEnumerable<(string Resource, string Class)> resources)
    {
        _containers = [.. pod.Spec!.InitContainers ?? [], .. pod.Spec.Containers];
        _initCount = pod.Spec.InitContainers?.Count ?? 0;
        foreach (var (resource, deviceClass) in resources) Add(resource, deviceClass);
        Claim = new ResourceClaim
        {
            Metadata = new ObjectMeta
            {
                Namespace = pod.Namespace,
                Name = $"<extended resources of {pod.Name}>",
                GenerateName = pod.Name[..Math.Min(pod.Name.Length, MaxPrefixLength)].TrimEnd('.') + "-extended-resources-",
                Annotations = new Dictionary<string, string> { [DeviceClaims.ExtendedResourceAnnotation] = "true" },
                OwnerReferences = [new() { ApiVersion = "v1", Kind = "Pod", Name = pod.Name, Uid = pod.Uid, Controller = true }],
                Finalizers = [DeviceClaims.Finalizer],
            },
            Spec = new() { Devices = new() { Requests = [.. _requests.OrderBy(r => r.Name, StringComparer.Ordinal)] } },
        };
    }

    /// <summary>Its name is a placeholder that no stored claim can have.</summary>
    public ResourceClaim Claim { get; }

    public IReadOnlyList<ContainerExtendedResourceRequest> Mappings => _mappings;

    /// <summary>Containers and sidecars get a request each. An init container borrows from those that start after it, and all init
    /// containers share one more request for what they still lack.</summary>
    private void Add(string resource, string deviceClass)
    {
        var users = Enumerable.Range(0, _containers.Length).Where(i => Count(i) > 0).ToList();
        var lasting = users.FindAll(i => i >= _initCount || _containers[i].RestartPolicy == "Always");
        foreach (var i in lasting)
        {
            Request(i, Count(i));
            Map(i, i);
        }

        var inits = users.Except(lasting).ToList();
        var neediest = inits.OrderByDescending(Lack).FirstOrDefault();
        if (inits.Count > 0 && Lack(neediest) > 0) Request(neediest, Lack(neediest));
        foreach (var i in inits)
        {
            var needed = Count(i);
            foreach (var lender in lasting.Where(l => l > i).Append(neediest))
            {
                Map(i, lender);
                if ((needed -= Count(lender)) <= 0) break;
            }
        }

        long Count(int i) => _containers[i].Resources?.Requests?.TryGetValue(resource, out var amount) == true ? amount.Value : 0;
        long Lack(int i) => Count(i) - lasting.Where(l => l > i).Sum(Count);
        void Map(int i, int owner) =>
            _mappings.Add(new() { ContainerName = _containers[i].Name, ResourceName = resource, RequestName = NameOf(owner, resource) });
        void Request(int i, long count) => _requests.Add(new DeviceRequest
        {
            Name = NameOf(i, resource),
            Exactly = new() { DeviceClassName = deviceClass, AllocationMode = "ExactCount", Count = count },
        });
    }

    private string NameOf(int container, string resource)
    {
        var position = _containers[container].Resources!.Requests!.Keys.Count(k => string.CompareOrdinal(k, resource) < 0);
        return FormattableString.Invariant($"container-{container}-request-{position}");
    }
}
