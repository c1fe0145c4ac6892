using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Http;

public sealed class RequestParsingTests
{
    [Theory]
    [InlineData("/api/v1/pods", "", "v1", "pods", "", "", "")]
    [InlineData("/api/v1/namespaces/ns/pods/p", "", "v1", "pods", "ns", "p", "")]
    [InlineData("/api/v1/namespaces/ns/pods/p/log", "", "v1", "pods", "ns", "p", "log")]
    [InlineData("/api/v1/namespaces", "", "v1", "namespaces", "", "", "")]
    [InlineData("/api/v1/namespaces/ns", "", "v1", "namespaces", "", "ns", "")]
    [InlineData("/api/v1/namespaces/ns/status", "", "v1", "namespaces", "", "ns", "status")]
    [InlineData("/api/v1/namespaces/ns/finalize", "", "v1", "namespaces", "", "ns", "finalize")]
    [InlineData("/api/v1/namespaces/ns/services", "", "v1", "services", "ns", "", "")]
    [InlineData("/apis/apps/v1/namespaces/ns/deployments/d/scale", "apps", "v1", "deployments", "ns", "d", "scale")]
    [InlineData("/apis/apps/v1/deployments", "apps", "v1", "deployments", "", "", "")]
    [InlineData("/api/v1/watch/namespaces/ns/pods", "", "v1", "pods", "ns", "", "")]
    [InlineData("/api/v1/nodes/n/proxy/metrics/cadvisor", "", "v1", "nodes", "", "n", "proxy")]
    public void PathsNameResources(string path, string group, string version, string resource, string ns, string name, string subresource)
    {
        Assert.True(RequestInfo.TryParse(path, out RequestInfo info));
        Assert.Equal((group, version, resource, ns, name, subresource),
            (info.Group, info.Version, info.ResourceName, info.Namespace, info.Name, info.Subresource));
    }

    [Theory]
    [InlineData("/api")]
    [InlineData("/api/v1")]
    [InlineData("/apis/apps")]
    [InlineData("/apis/apps/v1")]
    [InlineData("/healthz")]
    [InlineData("/")]
    public void OtherPathsDoNot(string path) => Assert.False(RequestInfo.TryParse(path, out _));

    [Theory]
    [InlineData("GET", "watch")]
    [InlineData("POST", null)]
    [InlineData("DELETE", null)]
    public void OnlyWatchesHaveTheWatchPrefix(string method, string? verb)
    {
        Assert.True(RequestInfo.TryParse("/apis/example.com/v1/watch/things", out RequestInfo info));
        Assert.Equal(verb, RequestVerbs.Find(new DefaultHttpContext { Request = { Method = method } }.Request, info));
    }

    [Theory]
    [InlineData(null, ObjectForm.Full)]
    [InlineData("*/*", ObjectForm.Full)]
    [InlineData("application/vnd.kubernetes.protobuf,application/json", ObjectForm.Full)]
    [InlineData("application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;g=meta.k8s.io,application/json",
        ObjectForm.Table)]
    [InlineData("application/vnd.kubernetes.protobuf;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json",
        ObjectForm.PartialMetadata)]
    [InlineData("application/json;q=0.5,application/json;as=Table;v=v1;g=meta.k8s.io;q=0.9", ObjectForm.Table)]
    [InlineData("application/json;as=Nonsense;v=v1;g=meta.k8s.io,application/json", ObjectForm.Full)]
    public void TheBestFormAcceptedWins(string? accept, ObjectForm form) =>
        Assert.Equal(form, AcceptHeader.Negotiate(accept, false, forms: true)!.Value.Form);

    [Theory]
    [InlineData("application/vnd.kubernetes.protobuf")]
    [InlineData("text/html")]
    public void NothingAcceptableIsNoAnswer(string accept) => Assert.Null(AcceptHeader.Negotiate(accept, false, forms: true));

    [Theory]
    [InlineData("", true, true)]
    [InlineData("", false, false)]
    [InlineData(";as=PartialObjectMetadata;g=meta.k8s.io;v=v1", false, true)]
    [InlineData(";as=Table;g=meta.k8s.io;v=v1", true, false)]
    public void ProtobufIsServedWhereTheFormExists(string parameters, bool isBuiltIn, bool expected) => Assert.Equal(expected,
        AcceptHeader.Negotiate($"application/vnd.kubernetes.protobuf{parameters},*/*", false, forms: true, isBuiltIn)!.Value.Protobuf);

    [Fact]
    public void YamlIsServed() => Assert.True(AcceptHeader.Negotiate("application/yaml", false, forms: false)!.Value.Yaml);

    [Fact]
    public void ContinueTokensComeBackAsTheyWent()
    {
        var token = new ContinueToken(42, "ns/name\0");

        Assert.Equal(token, ContinueToken.Decode(token.Encode()));
    }

    [Theory]
    [InlineData("rubbish!")]
    [InlineData("e30")]
    [InlineData("eyJ2IjoibWV0YS5rOHMuaW8vdjIiLCJydiI6MSwic3RhcnQiOiJhIn0")]
    [InlineData("eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6NSwicnYiOjYsInN0YXJ0IjoiYSJ9")]
    [InlineData("eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6NSwic3RhcnQiOiJcdWQ4MDAifQ")]
    public void ForeignTokensAreRefused(string text) =>
        Assert.True(Assert.Throws<StatusException>(() => ContinueToken.Decode(text)).IsBadRequest);

    [Theory]
    [InlineData("5", "", 0, false)]
    [InlineData("5", "", 3, true)]
    [InlineData("5", "NotOlderThan", 3, false)]
    [InlineData("5", "Exact", 0, true)]
    [InlineData("0", "", 3, false)]
    [InlineData("", "", 3, false)]
    public void APageOfARevisionIsOfExactlyThatRevision(string version, string match, long limit, bool exact) =>
        Assert.Equal(exact, new ListQuery { ResourceVersion = version, ResourceVersionMatch = match, Limit = limit }.IsExact);

    [Theory]
    [InlineData("", false)]
    [InlineData("?watch", true)]
    [InlineData("?watch=", true)]
    [InlineData("?watch=yes", true)]
    [InlineData("?watch=0", false)]
    [InlineData("?watch=False", false)]
    public void A_flag_is_set_unless_it_is_0_or_false(string query, bool expected)
    {
        var http = new DefaultHttpContext();
        http.Request.QueryString = new QueryString(query);

        Assert.Equal(expected, ListQuery.Read(http.Request.Query).Watch);
    }

    [Theory]
    [InlineData("/api/v1/namespaces/ns/pods/p/proxy/x", "get")]
    [InlineData("/api/v1/namespaces/ns/pods/p/exec", null)]
    public void Only_a_proxy_takes_the_method_OPTIONS(string path, string? verb)
    {
        Assert.True(RequestInfo.TryParse(path, out RequestInfo info));
        Assert.Equal(verb, RequestVerbs.Find(new DefaultHttpContext { Request = { Method = "OPTIONS" } }.Request, info));
    }

    [Theory]
    [InlineData("60")]
    [InlineData("9999999999")]
    public void Any_timeout_can_be_measured(string seconds)
    {
        var http = new DefaultHttpContext();
        http.Request.QueryString = new QueryString($"?watch=1&timeoutSeconds={seconds}");
        var timeout = TimeSpan.FromSeconds(ListQuery.Read(http.Request.Query).TimeoutSeconds!.Value);

        using ITimer timer = TimeProvider.System.CreateTimer(_ => { }, null, timeout, Timeout.InfiniteTimeSpan);

        Assert.True(timeout >= TimeSpan.FromMinutes(1));
    }

    [Theory]
    [InlineData("x", "invalid syntax")]
    [InlineData("-1", "invalid syntax")]
    [InlineData("99999999999999999999", "value out of range")]
    public void OtherRevisionsAreRefused(string version, string why) =>
        Assert.EndsWith(why, Assert.Throws<StatusException>(() => new ListQuery { ResourceVersion = version }.Revision).Message,
            StringComparison.Ordinal);
}
