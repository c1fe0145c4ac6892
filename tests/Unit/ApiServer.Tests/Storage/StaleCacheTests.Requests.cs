using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using Mvccpb;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed partial class StaleCacheTests
{
    [Theory]
    [InlineData("list", "?limit=1", 1)]
    [InlineData("list", "?limit=1&resourceVersion=0", 3)]
    [InlineData("list", "?limit=1&labelSelector=a", 3)]
    [InlineData("watch", "?resourceVersion=1", 1)]
    [InlineData("watch", "?limit=1", 3)]
    [InlineData("watch", "?resourceVersion=00", 3)]
    [InlineData("watch", "?resourceVersion=1&sendInitialEvents=true", 3)]
    public void A_read_needs_seats_for_all_objects_that_it_may_look_at(string verb, string query, int seats)
    {
        for (int i = 100; i < 350; i++)
            Cache.Receive([Change(Event.Types.EventType.Put, $"c{i}", i, $$"""{"metadata":{"namespace":"default","name":"c{{i}}"} }""")]);
        var http = new DefaultHttpContext { Request = { QueryString = new QueryString(query) } };

        Assert.Equal(seats, new RequestCosts(_storage.Caches).SeatsOf(http.Request, Context(verb, "", dryRun: false), []));
    }
}
