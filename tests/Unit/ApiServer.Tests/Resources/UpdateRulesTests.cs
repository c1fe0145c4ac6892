using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.ApiServer.Tests.Resources;

/// <summary>Which changes of a stored object are accepted. Each row has two merge patches in YAML: the first makes the stored object from
/// a sample, and the second is the change. The last column lists the refused fields.</summary>
public sealed class UpdateRulesTests
{
    private const string Containers = "containers: [{name: c, image: i}]";
    private const string Beta = "{spec: {nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{operator: Exists, key: beta.";
    private const string Stable = "{spec: {nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{operator: Exists, key: ";
    private const string Os = "kubernetes.io/os}]}]}}}}";
    private const string Secret = "{spec: {csi: {controllerExpandSecretRef: {name: a, namespace: b}}}}";
    private const string ClassKey = "volume.beta.kubernetes.io/storage-class";
    private const string Class = "{metadata: {annotations: {" + ClassKey + ": a}}}";
    private const string Cost = "{metadata: {annotations: {controller.kubernetes.io/pod-deletion-cost: x}}}";
    private const string Pages = "resources: {limits: {cpu: 1, hugepages-2Mi: 3Mi}}}]}}";
    private const string Suspended = "{spec: {suspend: true}}";
    private const string Required = "requiredDuringSchedulingIgnoredDuringExecution";
    private const string Day1 = "startTime: '2020-01-01T00:00:00Z'";
    private const string Day2 = "startTime: '2020-01-02T00:00:00Z'";

    private static readonly Dictionary<string, string> Specs = new()
    {
        ["persistentvolumes"] = "accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, csi: {driver: a, volumeHandle: h}",
        ["persistentvolumeclaims"] = "accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}",
        ["pods"] = Containers,
        ["jobs"] = "completionMode: Indexed, completions: 2, template: {spec: {restartPolicy: Never, " + Containers + "}}",
        ["daemonsets"] = "selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {" + Containers + "}}",
        ["ingresses"] = "ingressClassName: a, defaultBackend: {service: {name: a, port: {number: 1}}}",
    };

    [Theory]
    [InlineData("persistentvolumes", "{}", Secret, "")]
    [InlineData("persistentvolumes", Secret, "{spec: {csi: {controllerExpandSecretRef: {name: c}}}}", "spec.persistentvolumesource")]
    [InlineData("persistentvolumes", Beta + Os, Stable + Os, "")]
    [InlineData("persistentvolumes", Stable + Os, Beta + Os, "nodeAffinity")]
    [InlineData("persistentvolumes", "{spec: {volumeAttributesClassName: a}}", "{spec: {volumeAttributesClassName: null}}",
        "spec.volumeAttributesClassName")]
    [InlineData("persistentvolumeclaims", Class, "{spec: {storageClassName: a}}", "")]
    [InlineData("persistentvolumeclaims", Class, "{spec: {storageClassName: b}}", "spec")]
    [InlineData("persistentvolumeclaims", "{spec: {storageClassName: ''}}", Class, "metadata.annotations." + ClassKey)]
    [InlineData("persistentvolumeclaims", "{metadata: {annotations: {" + ClassKey + ": ''}}, spec: {storageClassName: a}}",
        "{metadata: {annotations: null}}", "metadata.annotations." + ClassKey)]
    [InlineData("persistentvolumeclaims", Class, "{metadata: {annotations: null}, spec: {storageClassName: a}}", "")]
    [InlineData("persistentvolumeclaims",
        "{spec: {volumeAttributesClassName: a}, status: {phase: Bound, currentVolumeAttributesClassName: a}}",
        "{spec: {volumeAttributesClassName: null}}", "spec.volumeAttributesClassName")]
    [InlineData("persistentvolumeclaims", "{spec: {storageClassName: a}}",
        "{metadata: {annotations: {" + ClassKey + ": b}}, status: {phase: Lost}}", "metadata.annotations." + ClassKey)]
    [InlineData("pods", "{}", Cost, "metadata.annotations[controller.kubernetes.io/pod-deletion-cost]")]
    [InlineData("pods", Cost, "{spec: {activeDeadlineSeconds: 5}}", "")]
    [InlineData("pods", "{spec: {containers: [{name: c, image: i, " + Pages, "{spec: {activeDeadlineSeconds: 5}}", "")]
    [InlineData("pods", "{}", "{status: {hostIP: 1.1.1.1, hostIPs: [{ip: 1.1.1.2}]}}", "status.hostIPs[0].ip")]
    [InlineData("ingresses", "{}", "{metadata: {annotations: {kubernetes.io/ingress.class: b}}}", "")]
    [InlineData("ingresses", "{}", "{status: {loadBalancer: {ingress: [{hostname: 1.1.1.1}]}}}", "status.loadBalancer.ingress[0].hostname")]
    [InlineData("daemonsets", "{status: {collisionCount: 2}}", "{status: {collisionCount: 1}}", "status.collisionCount")]
    [InlineData("jobs", "{}", "{status: {conditions: [{type: Complete, status: 'True'}]}}",
        "status.completionTime status.conditions status.startTime")]
    [InlineData("jobs", "{}", "{status: {active: 1, ready: 2, completedIndexes: 0-2}}", "status.completedIndexes status.ready")]
    [InlineData("jobs", "{status: {" + Day1 + "}}", "{status: {" + Day2 + "}}", "status.startTime")]
    [InlineData("jobs", "{status: {conditions: [{type: Suspended, status: 'True'}], " + Day1 + "}}", "{status: {" + Day2 + "}}", "")]
    [InlineData("jobs", Suspended, "{spec: {template: {metadata: {labels: {batch.kubernetes.io/controller-uid: x}}}}}",
        "spec.template.metadata.labels")]
    [InlineData("jobs", Suspended, "{spec: {template: {spec: {affinity: {podAffinity: {" + Required + ": [{topologyKey: a}]}}}}}}",
        "spec.template")]
    [InlineData("jobs", Suspended, "{spec: {template: {spec: {affinity: {nodeAffinity: {}}}}}}", "")]
    public async Task A_change_is_accepted_unless_a_rule_forbids_it(string resource, string stored, string change, string refused)
    {
        ResourceDescriptor kind = ResourceTable.All.Single(r => r.Resource == resource);
        JsonObject sample = MergePatch.Apply(Decode("{metadata: {name: a}, spec: {" + Specs[resource] + "}}"), Decode(stored));
        JsonObject old = await Strategies.CreateAsync(Strategies.Context(kind),
            BodyDecoder.Decode(Encoding.UTF8.GetBytes(sample.ToJsonString()), isYaml: false, kind.Schema, FieldValidation.Strict));
        old["metadata"]!["resourceVersion"] = "1";
        if (sample["status"] is { } status)
            old = MergePatch.Apply(old, new JsonObject { ["status"] = status.DeepClone() });
        JsonObject patch = Decode(change);

        string errors = await Strategies.UpdateErrorsAsync(Strategies.Context(kind, patch.ContainsKey("status") ? "status" : ""),
            new ApiObject(MergePatch.Apply((JsonObject)old.DeepClone(), patch)), new ApiObject(old));

        IEnumerable<string> lines = errors.Split('\n').Where(line => line is [>= 'a' and <= 'z', ..]); // without the lines of a diff
        Assert.Equal(refused, string.Join(' ', lines.Select(line => line.Split(':')[0])));
    }

    private static JsonObject Decode(string yaml) => JsonNode.Parse(YamlDocuments.ToJson(Encoding.UTF8.GetBytes(yaml)))!.AsObject();
}
