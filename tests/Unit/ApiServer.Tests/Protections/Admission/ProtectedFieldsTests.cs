using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Protections.Admission;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ApiServer.Tests.Protections.Admission;

/// <summary>Each case has the members that a component has sent, and what a webhook has made of them.</summary>
public sealed class ProtectedFieldsTests : ILogger
{
    private const string Pending = "'status':{'phase':'Pending'}";
    private const string Balanced = "'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.1'}]}}";
    private const string Proxied = "'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.1','ipMode':'Proxy'}]}}";
    private const string Slice = "'addressType':'IPv4','endpoints':[{'addresses':['10.244.0.7']}]";
    private const string Managed = "'metadata':{'name':'a','labels':{'endpointslice.kubernetes.io/managed-by':'a'}}";
    private const string OfPod = "'targetRef':{'kind':'Pod','name':'a','uid':'1'}";

    private readonly List<string> _lines = [];
    private readonly FixedTime _time = new(Requests.Now);

    [Theory]
    [InlineData("pods/status", Pending, "'status':{'phase':'Pending','startTime':'2026-01-01T00:00:00Z'}")]
    [InlineData("pods/status", Pending, "'status':{'phase':'Pending','podIP':'10.89.0.1'}")]
    [InlineData("pods/status", Pending, "'status':{'containerStatuses':[{'name':'c','allocatedResources':{'cpu':'9'}}]}")]
    [InlineData("pods/status", Pending, "'status':{'conditions':[{'type':'PodResizePending','status':'True','reason':'Infeasible'}]}")]
    [InlineData("pods/binding", "'target':{'name':'a'}", "'target':{'name':'b'}")]
    [InlineData("bindings", "'target':{'name':'a'}", "'target':{'name':'b'}")]
    [InlineData("services", "'spec':{}", "'spec':{'externalIPs':['10.96.0.1']}")]
    [InlineData("services/status", Balanced, "'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.1'},{'ip':'192.0.2.2'}]}}")]
    [InlineData("services/status", Proxied, "'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.1','ipMode':'VIP'}]}}")]
    [InlineData("services/status", Proxied, Balanced)]
    [InlineData("persistentvolumeclaims/status", Pending, "'status':{'phase':'Bound'}")]
    [InlineData("persistentvolumeclaims", "'metadata':{'finalizers':['kubernetes.io/pvc-protection']}", "'metadata':{}")]
    [InlineData("resourcequotas/status", "'status':{'hard':{'pods':'1'}}", "'spec':{}")]
    [InlineData("resourcequotas/status", "'metadata':{'name':'a'}", "'metadata':{'name':'a','ownerReferences':[{'name':'gone'}]}")]
    [InlineData("endpoints", "'subsets':[{'addresses':[{'ip':'10.244.0.7'}]}]", "'subsets':[{'notReadyAddresses':[{'ip':'10.89.0.1'}]}]")]
    [InlineData("endpointslices", Slice, "'addressType':'IPv4','endpoints':[{'addresses':['10.89.0.1']}]")]
    [InlineData("endpointslices", "'addressType':'IPv4','endpoints':[{'addresses':['10.244.0.7']," + OfPod + "}]", Slice)]
    [InlineData("endpointslices", Managed, "'metadata':{'name':'a','labels':{'endpointslice.kubernetes.io/managed-by':'b'}}")]
    [InlineData("endpoints", "'subsets':[{'addresses':[{'ip':'1.0.0.7'," + OfPod + "}]}]", "'subsets':[{'addresses':[{'ip':'1.0.0.7'}]}]")]
    public async Task A_change_to_what_components_trust_is_undone(string resource, string sent, string mutated)
    {
        var write = Mutated(resource, sent, mutated);

        await new ProtectedFields(this, _time).AdmitAsync(write, default);

        var (expected, actual) = (write.Object!.BeforeMutation!.Document, write.Object.Document);
        Assert.All(expected, m => Assert.True(JsonNode.DeepEquals(m.Value, actual[m.Key]), actual.ToJsonString()));
    }

    [Theory]
    [InlineData("pods/status", Pending, "'status':{'phase':'Pending','conditions':[{'type':'example.com/ready','status':'True'}]}")]
    [InlineData("pods/status", Pending, Pending + ",'metadata':{'name':'a','labels':{'a':'b'},'annotations':{'a':'b'}}")]
    [InlineData("pods/binding", "'target':{'name':'a'}", "'target':{'name':'a'},'metadata':{'name':'a','annotations':{'a':'b'}}")]
    [InlineData("services", "'spec':{'externalIPs':['192.0.2.1']}", "'spec':{}")]
    [InlineData("services/status", Balanced, "'status':{'loadBalancer':{'ingress':[{'hostname':'example.com'}]}}")]
    [InlineData("endpointslices", Slice, "'addressType':'IPv4','endpoints':[{'addresses':['10.244.0.7'],'zone':'a'}]")]
    [InlineData("services/status", Balanced, Proxied)]
    [InlineData("endpointslices", Managed, "'metadata':{'name':'a','labels':{'endpointslice.kubernetes.io/managed-by':'a','b':'c'}}")]
    [InlineData("nodes/status", "'status':{'allocatable':{'cpu':'1'}}", "'status':{'allocatable':{'cpu':'2'}}")]
    public async Task Other_changes_are_kept(string resource, string sent, string mutated)
    {
        var write = Mutated(resource, sent, mutated);
        var expected = write.Object!.Copy();

        await new ProtectedFields(this, _time).AdmitAsync(write, default);

        Assert.True(write.Object.HasSameContent(expected), write.Object.Document.ToJsonString());
    }

    [Fact]
    public async Task Only_the_protection_finalizer_of_a_claim_is_restored()
    {
        var write = Mutated("persistentvolumeclaims", "'metadata':{'finalizers':['kubernetes.io/pvc-protection','example.com/removed']}",
            "'metadata':{'finalizers':['example.com/added']}");

        await new ProtectedFields(this, _time).AdmitAsync(write, default);

        Assert.Equal(["example.com/added", "kubernetes.io/pvc-protection"], write.Object!.Metadata.Finalizers);
    }

    [Fact]
    public async Task An_undone_change_is_logged_at_most_once_each_second()
    {
        var plugin = new ProtectedFields(this, _time);
        ValueTask WriteAsync() => plugin.AdmitAsync(Mutated("pods/status", Pending, "'status':{'phase':'Running'}"), default);

        await WriteAsync();
        await WriteAsync();
        Assert.Contains("status.phase of pods", Assert.Single(_lines), StringComparison.Ordinal);

        _time.Now += TimeSpan.FromSeconds(1);
        await WriteAsync();
        Assert.Equal(2, _lines.Count);
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) => _lines.Add(formatter(state, exception));

    private static AdmissionAttributes Mutated(string resource, string sent, string mutated)
    {
        var path = resource.Split('/');
        var write = Requests.Write(new InMemoryObjects(), path[0], Body(sent), resource == "endpointslices" ? "discovery.k8s.io" : "",
            operation: AdmissionOperation.Update, subresource: path.ElementAtOrDefault(1) ?? "");
        if (write.HasWholeObject) DocumentRules.Receive(write.Context, write.Object!, null);
        Assert.True(ObjectChange.Set(write, new ApiObject(Requests.Json(Body(mutated))), ObjectChange.SchemaOf(write, write.Resource)));
        return write;
    }

    private static string Body(string members) =>
        (members.Contains("'metadata'", StringComparison.Ordinal) ? $"{{{members}}}" : $"{{'metadata':{{'name':'a'}},{members}}}")
        .Replace('\'', '"');
}
