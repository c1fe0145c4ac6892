using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.ApiServer.Tests.Resources;

/// <summary>A value that is refused in a new object cannot be set by an update or through a subresource, but a stored one can stay.
/// </summary>
public sealed class CreateRulesOnUpdateTests
{
    private const string Active = "{status: {phase: Active}}";
    private const string Event = "{metadata: {namespace: a}, regarding: {namespace: a}, eventTime: '2020-01-01T00:00:00.000000Z'}";
    private const string Pod = "{metadata: {namespace: a}, spec: {containers: [{name: c, image: i}]}}";
    private const string Observed = "lastObservedTime: '2020-01-01T00:00:00.000000Z'";

    [Theory]
    [InlineData("v1/namespaces", "finalize", Active, "{spec: {finalizers: [bad]}}", "spec.finalizers")]
    [InlineData("v1/namespaces", "finalize", "{spec: {finalizers: [bad, kubernetes]}}", "{spec: {finalizers: [bad]}}", "")]
    [InlineData("v1/namespaces", "status", Active, "{metadata: {annotations: {mk.dev/max-object-size: 64KB}}}",
        "metadata.annotations[mk.dev/max-object-size]")]
    [InlineData("v1/pods", "ephemeralcontainers", Pod, "{spec: {ephemeralContainers: [{name: d, image: ' i'}]}}",
        "spec.ephemeralContainers[0].image")]
    [InlineData("events.k8s.io/v1/events", "", Event, "{series: {count: 1, " + Observed + "}}", "series.count")]
    [InlineData("events.k8s.io/v1/events", "", Event, "{series: {count: 2, " + Observed + "}}", "")]
    [InlineData("events.k8s.io/v1/events", "", Event, "{deprecatedCount: 2, deprecatedLastTimestamp: '2020-01-01T00:00:00Z'}",
        "lastTimestamp count")]
    [InlineData("apiextensions.k8s.io/v1/customresourcedefinitions", "status", "{}", "{status: {acceptedNames: {plural: a/b, kind: A}}}",
        "status.acceptedNames.plural")]
    public async Task An_invalid_value_is_refused(string resource, string subresource, string stored, string change, string refused)
    {
        ResourceDescriptor kind = Strategies.Named(resource);
        JsonObject old = MergePatch.Apply(Decode("{metadata: {name: a, resourceVersion: '1'}}"), Decode(stored));

        string errors = await Strategies.UpdateErrorsAsync(Strategies.Context(kind, subresource),
            new ApiObject(MergePatch.Apply((JsonObject)old.DeepClone(), Decode(change))), new ApiObject(old));

        Assert.Equal(refused, string.Join(' ', errors.Split('\n').Select(line => line.Split(':')[0])));
    }

    private static JsonObject Decode(string yaml) => JsonNode.Parse(YamlDocuments.ToJson(Encoding.UTF8.GetBytes(yaml)))!.AsObject();
}
