using System.Text;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ApiServer.Tests.Resources;

/// <summary>Objects that were stored before addresses were validated strictly.</summary>
public sealed class StoredAddressTests
{
    private const string Mapped = "'::ffff:1.2.3.4'";
    private const string Balancer = "spec: {type: LoadBalancer, ports: [{port: 1}], ";
    private const string Ingress = "status: {loadBalancer: {ingress: [LIST]}}";
    private const string Pod = "spec: {containers: [{name: c, image: i}]";

    [Theory]
    [InlineData("IPv4", "fd00::1")]
    [InlineData("IPv6", "1.2.3.4")]
    public async Task A_slice_has_only_addresses_of_its_family(string family, string address)
    {
        RequestContext c = Context("endpointslices", "");
        ApiObject With(string endpoints) => Stored(c, $"addressType: {family}, endpoints: [{endpoints}]");

        Assert.Contains($"must be an {family} address",
            await Strategies.UpdateErrorsAsync(c, With($"{{addresses: ['{address}']}}"), With("")));
    }

    [Theory]
    [InlineData("services", "", Balancer + "externalIPs: [LIST]}", Mapped, "1.1.1.1")]
    [InlineData("services", "", Balancer + "loadBalancerSourceRanges: [LIST]}", "1.2.3.4/8", "2.0.0.0/8")]
    [InlineData("services", "status", Balancer + "selector: {a: b}}, " + Ingress, "{ip: " + Mapped + "}", "{ip: 1.1.1.1}")]
    [InlineData("ingresses", "status", Ingress, "{ip: " + Mapped + "}", "{ip: 1.1.1.1}")]
    [InlineData("endpoints", "", "subsets: [{addresses: [LIST]}]", "{ip: " + Mapped + "}", "{ip: 1.1.1.1}")]
    [InlineData("endpointslices", "", "addressType: IPv4, endpoints: [LIST]", "{addresses: [" + Mapped + "]}", "{addresses: [1.1.1.1]}")]
    [InlineData("networkpolicies", "", "spec: {egress: [{to: [LIST]}]}", "{ipBlock: {cidr: 1.2.3.4/8}}", "{podSelector: {}}")]
    [InlineData("networkpolicies", "", "spec: {egress: [{to: [{ipBlock: {cidr: 0.0.0.0/0, except: [LIST]}}]}]}", "1.2.3.4/8", "2.0.0.0/8")]
    [InlineData("podtemplates", "", "template: {" + Pod + ", dnsConfig: {nameservers: [LIST]}}}", Mapped, "1.1.1.1")]
    [InlineData("pods", "status", Pod + "}, status: {podIPs: [LIST]}", "{ip: " + Mapped + "}", "{ip: 1.1.1.1}")]
    public async Task A_value_may_stay_and_move_but_no_other_may_be_added(string resource, string subresource, string yaml, string kept,
        string valid)
    {
        RequestContext c = Context(resource, subresource);
        ApiObject With(string items) => Stored(c, yaml.Replace("LIST", items));

        Assert.Equal("", await Strategies.UpdateErrorsAsync(c, With($"{valid}, {kept}"), With(kept)));
        Assert.Contains("must not", await Strategies.UpdateErrorsAsync(c, With(kept.Replace("3.4", "3.5")), With(kept)));
    }

    [Fact]
    public async Task A_node_keeps_its_range_and_can_be_cordoned()
    {
        RequestContext c = Context("nodes");
        ApiObject cordoned = Stored(c, "spec: {podCIDR: 10.0.0.1/24, unschedulable: true}");

        Assert.Equal("", await Strategies.UpdateErrorsAsync(c, cordoned, Stored(c, "spec: {podCIDR: 10.0.0.1/24}")));
        Assert.EndsWith("beyond the prefix length", await Strategies.UpdateErrorsAsync(c, cordoned, Stored(c, "spec: {}")));
    }

    [Fact]
    public async Task A_pod_keeps_its_aliases_when_its_spec_changes()
    {
        RequestContext c = Context("pods");
        const string Spec = Pod + ", hostAliases: [{ip: " + Mapped + "}]";

        Assert.Equal("", await Strategies.UpdateErrorsAsync(c, Stored(c, Spec + ", activeDeadlineSeconds: 5}"), Stored(c, Spec + "}")));
    }

    [Fact]
    public async Task A_value_that_stays_does_not_turn_off_the_checks_of_a_resize()
    {
        RequestContext c = Context("pods", "resize");
        ApiObject With(string memory) => Stored(c, "spec: {containers: [{name: c, image: i, resources: {requests: {memory: 1Gi}}}], "
            + $"hostAliases: [{{ip: {Mapped}}}], resources: {{requests: {{memory: {memory}}}}}}}");

        Assert.EndsWith("aggregate container requests of 1Gi", await Strategies.UpdateErrorsAsync(c, With("1Mi"), With("1Gi")));
    }

    [Fact]
    public async Task A_value_that_stays_does_not_turn_off_the_check_of_a_job_selector()
    {
        RequestContext c = Context("jobs");
        ApiObject With(string label) => Stored(c, "spec: {suspend: true, manualSelector: true, selector: {matchLabels: {a: b}}, "
            + $"template: {{metadata: {{labels: {{a: {label}}}}}, {Pod}, restartPolicy: Never, hostAliases: [{{ip: {Mapped}}}]}}}}}}");

        Assert.Contains("does not match template", await Strategies.UpdateErrorsAsync(c, With("c"), With("b")));
    }

    [Fact]
    public async Task A_value_that_stays_gets_a_warning()
    {
        RequestContext c = Context("services");
        const string Service = Balancer + "loadBalancerSourceRanges: [10.0.0.1/8, '2001:db8::1/64', '::ffff:10.0.0.0/104']}";

        Assert.Equal("", await Strategies.UpdateErrorsAsync(c, Stored(c, Service), Stored(c, Service)));
        Assert.Equal(
        [
            """CIDR value "10.0.0.1/8" is ambiguous in this context (should be "10.0.0.0/8" or "10.0.0.1/32"?)""",
            """CIDR value "2001:db8::1/64" is ambiguous in this context (should be "2001:db8::/64" or "2001:db8::1/128"?)""",
            "non-standard CIDR value \"::ffff:10.0.0.0/104\" is invalid: use \"10.0.0.0/8\"",
        ], c.Warnings.Select(warning => warning.Split(": ", 2)[1]));
    }

    [Fact]
    public async Task The_annotation_for_source_ranges_has_the_limit_of_the_field()
    {
        RequestContext c = Context("services");
        const string Spec = "spec: {type: LoadBalancer, ports: [{name: a, port: 1}, {name: b, port: 2}]}";
        string ranges = string.Join(',', Enumerable.Repeat("10.0.0.0/8", 2501));
        ApiObject annotated = Stored(c, Spec, $", annotations: {{service.beta.kubernetes.io/load-balancer-source-ranges: '{ranges}'}}");

        Assert.EndsWith("must have at most 2500 items (MiniKube's limit source-range-rules: 5,000 rules)",
            await Strategies.UpdateErrorsAsync(c, annotated, Stored(c, Spec)));
    }

    private static RequestContext Context(string resource, string subresource = "") =>
        Strategies.Context(ResourceTable.All.Single(r => r.Resource == resource), subresource);

    private static ApiObject Stored(RequestContext c, string members, string metadata = "")
    {
        string ns = c.Resource.Namespaced ? ", namespace: default" : "";
        string yaml = $"{{metadata: {{name: a, resourceVersion: '1', uid: {Strategies.Uid}{ns}{metadata}}}, {members}}}";
        var obj = new ApiObject(BodyDecoder.Decode(Encoding.UTF8.GetBytes(yaml), isYaml: true, c.Resource.Schema, FieldValidation.Strict));
        DocumentRules.Default(c.Resource, obj);
        return obj;
    }
}
