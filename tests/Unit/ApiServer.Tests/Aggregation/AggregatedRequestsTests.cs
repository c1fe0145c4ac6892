using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.ControlPlane.ApiServer.Http.Discovery;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.OpenApi;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.ApiRegistration;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Hosting.Tls;
using Yarp.ReverseProxy.Forwarder;

namespace MiniKube.ApiServer.Tests.Aggregation;

/// <summary>Requests through a real proxy to a real server, which may be hostile.</summary>
public sealed partial class AggregatedRequestsTests : IDisposable
{
    private const string Root = "/apis/example.com/v1";

    private readonly CertificateAuthority _authority = CertificateAuthority.Create("test-ca");
    private readonly TaskCompletionSource _headersArrived = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static readonly string[] ManyGroups = [.. Enumerable.Range(0, 60).Select(i => $"{i}-{new string('x', 150)}")];

    private static readonly UserInfo Alice = new()
    {
        Name = "alice",
        Groups = ["dev", "ops", .. ManyGroups],
        Extra = new Dictionary<string, IReadOnlyList<string>> { ["example.com/team"] = ["blue", "red"] },
    };

    public void Dispose() => _authority.Dispose();

    [Fact]
    public async Task The_user_is_the_authenticated_one_whatever_the_client_sends()
    {
        var answer = await AskAsync(http => http.Response.WriteAsync(string.Join('\n', http.Request.Headers
            .Where(h => h.Key.StartsWith("X-Remote", StringComparison.OrdinalIgnoreCase))
            .Select(h => $"{h.Key}={string.Join('|', h.Value.AsEnumerable())}"))),
            headers: [("X-Remote-User", "admin"), ("X-Remote-Group", "system:masters"), ("Connection", "X-Remote-User, X-Remote-Group")]);
        Assert.Equal(
            $"X-Remote-User=alice\nX-Remote-Group=dev|ops|{string.Join('|', ManyGroups)}\nX-Remote-Extra-example.com%2Fteam=blue|red",
            answer.Body);
    }

    [Fact]
    public async Task The_server_is_told_the_address_of_the_client()
    {
        var answer = await AskAsync(http => http.Response.WriteAsync($"{http.Request.Headers["X-Forwarded-For"]}"),
            headers: ("X-Forwarded-For", "192.0.2.1"));
        Assert.Equal("192.0.2.1, 127.0.0.1", answer.Body);
    }

    [Theory]
    [InlineData("?a=\u00e9")]
    [InlineData("?a= HTTP/1.1")]
    [InlineData("/a#/status")]
    public async Task A_target_that_is_not_escaped_is_refused(string query)
    {
        var http = new DefaultHttpContext();
        http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = $"{Root}/things{query}";
        var refusal = await Assert.ThrowsAsync<StatusException>(() => ReverseProxy.SendAsync(null!, http, "", null!, null!, default));
        Assert.Equal(400, refusal.Code);
    }

    [Fact]
    public async Task A_write_whose_client_has_disconnected_does_not_end_like_a_refused_one()
    {
        await using var services = new ServiceCollection().AddLogging().AddHttpForwarder().BuildServiceProvider();
        using var client = new HttpMessageInvoker(new SocketsHttpHandler());
        var http = new DefaultHttpContext { Request = { Method = "DELETE" }, RequestAborted = new CancellationToken(canceled: true) };
        await Assert.ThrowsAsync<OperationCanceledException>(() => ReverseProxy.SendAsync(services.GetRequiredService<IHttpForwarder>(),
            http, "http://127.0.0.1:1", client, new AggregatedTransformer(Root, Alice, isStream: false), default));
    }

    [Theory]
    [InlineData("https://evil.example/")]
    [InlineData("https://a$b.evil.example/")]
    public async Task A_redirect_is_an_error_and_no_cookie_is_set(string location)
    {
        var refused = await AskAsync(http =>
        {
            http.Response.Redirect(location);
            return Task.CompletedTask;
        });
        Assert.Equal(502, refused.Code);
        string[] originWide = ["Set-Cookie", "Alt-Svc", "Refresh", "Service-Worker-Allowed", "NEL", "Report-To"];
        var answer = await AskAsync(http =>
        {
            foreach (string name in originWide)
                http.Response.Headers[name] = "a=\"evil.example:443\"";
            return http.Response.WriteAsync("ok");
        });
        Assert.Equal("ok", answer.Body);
        Assert.DoesNotContain(originWide, answer.Headers.ContainsKey);
    }

    [Theory]
    [InlineData(Root + "/nodes//n1?x=%2F", Root + "/nodes/n1?x=%2F")]
    [InlineData(Root + "/nodes/n1/proxy/?a=b", Root + "/nodes/n1/proxy/?a=b")]
    [InlineData(Root + "/namespaces/a%2Fpods/b", null)]
    [InlineData(Root + "/nodes/%2e%2e/secrets", null)]
    [InlineData(Root + "/nodes?fieldSelector=a&watch=1", Root + "/nodes?fieldSelector=a&watch=1")]
    [InlineData(Root + "/nodes?%46ieldSelector=a&fieldSelector=b", null)]
    [InlineData(Root + "/nodes?watch=fal%C5%BFe", null)]
    [InlineData(Root + "/nodes?a=b;fieldSelector=&fieldSelector=b", null)]
    [InlineData(Root + "/nodes?fieldSelector=a%3Bb", Root + "/nodes?fieldSelector=a%3Bb")]
    public async Task The_server_gets_the_path_that_was_authorized(string target, string? expected)
    {
        var answer = await AskAsync(http => http.Response.WriteAsync(
            http.Features.Get<IHttpRequestFeature>()!.RawTarget), target);
        if (expected is null) Assert.Equal(400, answer.Code);
        else Assert.Equal(expected, answer.Body);
    }

    [Fact]
    public async Task The_headers_of_a_watch_do_not_wait_for_its_first_event()
    {
        var answer = await AskAsync(async http =>
        {
            await http.Response.Body.FlushAsync();
            await _headersArrived.Task.WaitAsync(TimeSpan.FromMinutes(1));
            await http.Response.WriteAsync("event");
        }, Root + "/things?watch=1");
        Assert.Equal((200, "event"), (answer.Code, answer.Body));
    }

    [Theory]
    [InlineData(HttpStatusCode.NoContent)]
    [InlineData(HttpStatusCode.ResetContent)]
    public async Task A_body_that_the_status_does_not_allow_is_dropped(HttpStatusCode status)
    {
        var http = new DefaultHttpContext();
        using var response = new HttpResponseMessage(status) { Content = new StringContent("{}") { Headers = { ContentLength = 2 } } };
        Assert.False(await new AggregatedTransformer("", Alice, isStream: false).TransformResponseAsync(http, response, default));
        Assert.Null(http.Response.ContentLength);
    }

    [Fact]
    public async Task A_header_with_a_list_stays_one_header()
    {
        var http = new DefaultHttpContext();
        using var response = new HttpResponseMessage();
        response.Headers.TryAddWithoutValidation("Accept-Ranges", "a,b,c");
        await new AggregatedTransformer("", Alice, isStream: false).TransformResponseAsync(http, response, default);
        Assert.Equal("a,b,c", Assert.Single(http.Response.Headers.AcceptRanges));
    }

    [Fact]
    public async Task An_invalid_status_code_is_not_passed_on()
    {
        using var response = new HttpResponseMessage((HttpStatusCode)99);
        var transformer = new AggregatedTransformer("", Alice, isStream: false);
        var refusal = await Assert.ThrowsAsync<StatusException>(
            () => transformer.TransformResponseAsync(new DefaultHttpContext(), response, default).AsTask());
        Assert.Equal(502, refusal.Code);
    }

    [Theory]
    [InlineData(10_000, 200)]
    [InlineData(40_000, 503)]
    public async Task The_size_of_the_response_headers_is_limited(int length, int code)
    {
        var answer = await AskAsync(http =>
        {
            http.Response.Headers["X-Large"] = new string('x', length);
            return Task.CompletedTask;
        });
        Assert.Equal(code, answer.Code);
    }

    [Fact]
    public async Task The_server_must_have_a_certificate_for_its_Service()
    {
        var answer = await AskAsync(http => http.Response.WriteAsync("ok"), host: "other.default.svc");
        Assert.Equal(503, answer.Code);
    }

    [Fact]
    public void An_identity_that_does_not_fit_into_a_header_is_refused()
    {
        using var request = new HttpRequestMessage();
        Assert.Throws<StatusException>(() => FrontProxyIdentity.Set(request.Headers, Alice with { Groups = ["a\r\nX-Remote-Group: b"] }));
        FrontProxyIdentity.Set(request.Headers, Alice with { Name = "жанна" });
        Assert.Equal("жанна", Assert.Single(request.Headers.GetValues("X-Remote-User")));
    }

    [Theory]
    [InlineData("""{"definitions":{"a":{}},"definitions":{}}""")]
    [InlineData("""{"definitions":{"a":{"type":"x","type":"y"}}}""")]
    [InlineData("""{"definitions":{"a":{"properties":{"b":{"$ref":"#/definitions/nope"}}}}}""")]
    [InlineData("""{"definitions":{"a":{"type":"string","$ref":"#/definitions/a"}}}""")]
    [InlineData("""{"definitions":{"a":{"type":"object","additionalProperties":{"type":"array"}}}}""")]
    [InlineData("""{"definitions":{"a":{"type":"array","items":{"type":"text"}}}}""")]
    public void An_OpenAPI_document_that_kubectl_cannot_read_is_left_out(string document) =>
        Assert.True(AggregatedOpenApi.ReadV2(Encoding.UTF8.GetBytes(document), Root) is { IsEmpty: true, Problem: not null });

    [Fact]
    public void An_OpenAPI_document_cannot_describe_the_kinds_of_other_group_versions()
    {
        var definitions = AggregatedOpenApi.ReadV2([.. """
            {"definitions":{"a":{"x-kubernetes-group-version-kind":[{"group":"","version":"v1","kind":"ConfigMap"}]},
             "b":{"properties":{"all":{"type":"array","items":{"$ref":"#/definitions/a"}}},
                  "x-kubernetes-group-version-kind":[{"group":"apps","version":"v1","kind":"B"},
                      {"group":"example.com","version":"v1","kind":"B"},{"group":"example.com","version":"v2","kind":"B"}]}}}
            """u8], Root).Definitions;
        HashSet<(string?, string?)> versions = [("example.com", "v1")];
        Assert.Empty(AggregatedOpenApi.Restrict(definitions["a"]!, versions));
        Assert.Equal("""[{"group":"example.com","version":"v1","kind":"B"}]""",
            AggregatedOpenApi.Restrict(definitions["b"]!, versions)["x-kubernetes-group-version-kind"]!.ToJsonString());
    }

    [Theory]
    [InlineData("application/json")]
    [InlineData(OpenApiProtobuf.MediaType)]
    public async Task An_OpenAPI_operation_cannot_name_a_kind_of_another_group(string accept)
    {
        var openApi = AggregatedOpenApi.ReadV2([.. """
            {"definitions":{},"paths":{"/apis/example.com/v1/a":{},
             "/apis/example.com/v1/b":{"patch":{"x-kubernetes-group-version-kind":{"group":"apps","version":"v1","kind":"Foreign"}}},
             "/apis/example.com/v1/c":{"patch":{"x-kubernetes-group-version-kind":{"group":"example.com","version":"v1","kind":"Thing"}}}}}
            """u8], Root);
        var api = new AggregatedApi("", "", new APIServiceSpec { Group = "example.com", Version = "v1" }, null!) { OpenApi = openApi };
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { Request = { Method = "GET", Path = "/openapi/v2" }, Response = { Body = body } };
        http.Request.Headers.Accept = accept;

        await new OpenApiEndpoints([], "v1.36.0", null, [api]).HandleAsync(http);

        string text = Encoding.UTF8.GetString(body.ToArray());
        Assert.Contains("\"Thing\"", text, StringComparison.Ordinal);
        Assert.DoesNotContain("\"Foreign\"", text, StringComparison.Ordinal);
    }

    private async Task<(int Code, string Body, IHeaderDictionary Headers)> AskAsync(RequestDelegate server,
        string target = Root + "/things",
        string host = "api.default.svc", params (string Name, string Value)[] headers)
    {
        using X509Certificate2 certificate =
            _authority.Issue(new CertificateSpec { CommonName = host, DnsNames = [host], Usage = CertificateUsage.Server }).ToX509();
        await using LoopbackServer backend = await LoopbackServer.StartAsync(server, certificate);
        var spec = new APIServiceSpec
        {
            Group = "example.com",
            Version = "v1",
            Service = new ApiServiceReference { Namespace = "default", Name = "api", Port = 443 },
            CaBundle = Encoding.UTF8.GetBytes(_authority.Certificate.ExportCertificatePem()),
        };
        var api = new AggregatedApi("", "v1.example.com", spec, new ServerConnection(spec, null, _ => true)
        {
            Endpoints = [new DnsEndPoint(backend.Address.Host, _portOf(backend.Address))],
        })
        {
            Availability = Availability.Passed,
        };
        using var lifetime = new ServerLifetime();
        await using ServiceProvider services = new ServiceCollection().AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance)
            .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>)).AddHttpForwarder().BuildServiceProvider();
        var requests = new AggregatedRequests(new AggregatedApis(), services.GetRequiredService<IHttpForwarder>(), lifetime, _ => false,
            TimeProvider.System);
        bool isStream = target.Contains("watch=", StringComparison.Ordinal);
        return await ThroughProxyAsync(http => requests.HandleAsync(http, api, Alice, isStream), target, headers);
    }

    /// <summary>The proxy is a server too, so that requests and responses are as on the wire.</summary>
    private async Task<(int Code, string Body, IHeaderDictionary Headers)> ThroughProxyAsync(RequestDelegate handle, string target,
        (string Name, string Value)[] headers)
    {
        await using LoopbackServer proxy = await LoopbackServer.StartAsync(async http =>
        {
            CallerCredentials.Remove(http.Request.Headers, new RequestHeaderOptions());
            try
            {
                await handle(http);
            }
            catch (StatusException e)
            {
                http.Response.StatusCode = e.Code;
            }
        });
        using var client = new HttpMessageInvoker(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false });
        using var request = new HttpRequestMessage(HttpMethod.Get,
            new Uri(proxy.Address.GetLeftPart(UriPartial.Authority) + target,
                new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true }));
        foreach ((string name, string value) in headers) request.Headers.TryAddWithoutValidation(name, value);
        using HttpResponseMessage response = await client.SendAsync(request, default);
        _headersArrived.TrySetResult();
        var answered = new HeaderDictionary();
        foreach (var (name, values) in response.Headers) answered[name] = values.ToArray();
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync(), answered);
    }
}
