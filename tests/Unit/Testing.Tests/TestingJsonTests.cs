using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Host.Clusters;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Tests;

public sealed class TestingJsonTests
{
    [Fact]
    public async Task Absent_members_keep_their_defaults()
    {
        Assert.Equivalent(new ClusterSettings(), await ReadAsync<ClusterSettings>("{}"), strict: true);
        Assert.Equivalent(new RestRequest(), await ReadAsync<RestRequest>("{}"), strict: true);
        Assert.Equivalent(new StateRequest(), await ReadAsync<StateRequest>("{}"), strict: true);
    }

    [Theory]
    [InlineData("""{"kind":"lag"}""", "required fields are missing: 'user'")]
    [InlineData("""{"kind":"lag","user":null}""", "invalid value for user")]
    [InlineData("""{"kind":"lag","user":"u","times":"x"}""", "invalid value for times")]
    [InlineData("""{"kind":"lag","user":"u","color":1}""", "unknown field \"color\"")]
    public async Task A_bad_member_is_named(string body, string message) =>
        Assert.Equal(message, (await Assert.ThrowsAsync<StatusException>(() => ReadAsync<FaultSpec>(body))).Message);

    [Fact]
    public async Task Members_and_enums_are_in_camel_case_and_nulls_are_left_out()
    {
        var spec = await ReadAsync<FaultSpec>("""{"kind":"lag","user":"u","atWrite":2,"name":null}""");
        Assert.Equal("""{"id":"1","fault":{"kind":"lag","user":"u","atWrite":2},"state":"waiting","fired":0,"withheld":0}""",
            JsonSerializer.Serialize(new(Id: "1", spec, default, 0, 0), ClusterParts.Json.Of<FaultReport>()));
    }

    [Fact]
    public async Task The_host_and_the_library_exchange_the_records_of_a_local_program()
    {
        var request = new LocalRequest(Program: "manager", Answers: [new("pod", "db-*", "*", 5432, 20000)]);
        var line = new SessionLine(Container: new("deployment/manager", "shop", "manager-0", "manager", "user", "{}")
        {
            Command = [],
            Args = ["--a"],
            Env = new Dictionary<string, string> { ["POD_NAME"] = "manager-0" },
            Ports = [8080],
            WebhookPorts = [9443],
            Mounts = [new("/key", IsScratch: false, [new("", UnixFileMode.UserRead, [1, 2])])],
        });

        var written = JsonSerializer.Serialize(line, ClusterParts.Json.Of<SessionLine>());

        Assert.Equivalent(request, await ReadAsync<LocalRequest>(Json.Write(Json.From(request))), strict: true);
        Assert.Equivalent(line, Json.Parse(written).As<SessionLine>(), strict: true);
    }

    private static Task<T> ReadAsync<T>(string body)
        where T : class => ClusterParts.Json
        .ReadAsync<T>(new DefaultHttpContext { Request = { Body = new MemoryStream(Encoding.UTF8.GetBytes(body)) } });
}
