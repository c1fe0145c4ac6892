using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Testing.Host.Api;
using MiniKube.Testing.Host.Clusters;
using MiniKube.Testing.Host.Faults;
using MiniKube.Testing.Host.Observation;
using MiniKube.Testing.Host.Serving;

namespace MiniKube.Testing.Tests;

public sealed class TestingJsonTests
{
    [Fact]
    public async Task Absent_members_keep_their_defaults()
    {
        Assert.Equivalent(new ClusterSettings(), await ReadAsync<ClusterSettings>("{}", ControlServer.Json), strict: true);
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
            JsonSerializer.Serialize(new(Id: "1", spec, default, 0, 0), ClusterParts.Json.Of<Host.Faults.FaultReport>()));
    }

    private static Task<T> ReadAsync<T>(string body, TestingJson? json = null)
        where T : class => (json ?? ClusterParts.Json)
        .ReadAsync<T>(new DefaultHttpContext { Request = { Body = new MemoryStream(Encoding.UTF8.GetBytes(body)) } });
}
