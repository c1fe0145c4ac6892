using Microsoft.AspNetCore.Http;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Protections.Users;

public sealed class RequestSharesTests
{
    private readonly RequestShares _shares = new();

    [Fact]
    public void TheServiceAccountsOfANamespaceHaveOneShare()
    {
        Assert.Equal(Callers.KeyOf(Account("x")), Callers.KeyOf(Account("y")));
        Assert.NotEqual(Callers.KeyOf(Account("x")), Callers.KeyOf(Account("x", "b")));
    }

    [Fact]
    public void ANodeHasOneShareAndCannotUseThatOfOtherNodes()
    {
        static string Key(string name, string group, string extra, string value) => Callers.KeyOf(Requests.User(name, group) with
        {
            Extra = new Dictionary<string, IReadOnlyList<string>> { ["authentication.kubernetes.io/" + extra] = [value] },
        });
        static string Kubelet(string certificate) => Key("system:node:a", "system:nodes", "credential-id", certificate);
        static string Dns(string node) => Key("system:serviceaccount:kube-system:dns", "system:serviceaccounts:kube-system", "node-name", node);

        Assert.Equal(Kubelet("X509SHA256=1"), Kubelet("X509SHA256=2"));
        Assert.NotEqual(Dns("a"), Dns("b"));
    }

    [Fact]
    public void WhoIsOverTheShareIsToldWhenToComeBack()
    {
        Assert.Equal(ApiLimits.UserStreams, EnterAll(Account("x")));
        using RequestShares.Share one = _shares.Open(Account("y"));

        StatusException error = Assert.Throws<StatusException>(() => one.EnterStream());

        Assert.Equal(429, error.Code);
        Assert.True(error.RetryAfter > TimeSpan.Zero);
        Assert.Equal(100, EnterAll(Requests.User("admin", UserInfo.Masters), tries: 100));
    }

    [Theory]
    [InlineData("system:serviceaccount:argocd:argocd-application-controller")]
    [InlineData("system:kube-controller-manager")]
    public void Two_instances_of_a_controller_can_watch_all_kinds_of_three_Crossplane_providers(string user)
    {
        const int Watches = 2 * 3 * 2065;

        Assert.Equal(Watches, EnterAll(Requests.User(user), tries: Watches));
    }

    [Fact]
    public void WatchesOfExtensionsDoNotUseUpTheShareOfAComponent()
    {
        foreach (UserInfo user in (UserInfo[])[Requests.User("system:kube-controller-manager"), Account("x")])
            _shares.Open(user, "aggregated").EnterStream(ApiLimits.UserStreams);
        Assert.Equal((1, 0), (EnterAll(Requests.User("system:kube-controller-manager"), tries: 1), EnterAll(Account("x"), tries: 1)));
    }

    [Fact]
    public void ForwardedRequestsOfAllUsersAreLimitedTogether()
    {
        RequestShares.Share[] all = [.. Enumerable.Range(0, ApiLimits.ForwardedRequests).Select(i => _shares.Open(Account("x", $"n{i}")))];
        Array.ForEach(all, share => share.EnterForwarded());
        using RequestShares.Share late = _shares.Open(Account("x"));

        Assert.True(Assert.Throws<StatusException>(late.EnterForwarded).IsTooManyRequests);
        _shares.Open(Requests.User("admin", UserInfo.Masters)).EnterForwarded();
        all[0].Dispose();
        late.EnterForwarded();
    }

    [Fact]
    public void LongSelectorsCountAsSeveralStreams()
    {
        static int Weight(string query) =>
            RequestShares.WeightOfStream(new DefaultHttpContext { Request = { QueryString = new QueryString(query) } }.Request.Query);
        Assert.Equal(1, Weight("?labelSelector=app=web&fieldSelector=metadata.name=" + new string('x', 253)));
        Assert.Equal(1001, Weight("?labelSelector=" + new string('x', 12_800)));
        Assert.Equal(251, Weight("?fieldSelector=" + new string('x', 12_800)));

        using RequestShares.Share other = _shares.Open(Account("x"));
        using (RequestShares.Share heavy = _shares.Open(Account("x")))
        {
            heavy.EnterStream(ApiLimits.UserStreams - 1);
            Assert.Throws<StatusException>(() => other.EnterStream(2));
        }

        other.EnterStream(ApiLimits.UserStreams);
    }

    [Fact]
    public async Task OnlyAFewCopiesOfLargeEventsOfOneUserExistAtOnce()
    {
        var (read, begun) = (new TaskCompletionSource(), 0);
        ValueTask Encode()
        {
            Interlocked.Increment(ref begun);
            return new ValueTask(read.Task);
        }

        Task[] own = [.. Enumerable.Range(0, 100).Select(_ => _shares.Open(Account("x")).EncodeAsync(Encode, default))];
        Task other = _shares.Open(Account("x", "b")).EncodeAsync(Encode, default);
        Assert.Equal(ApiLimits.UserEncodings + 1, begun);
        read.SetResult();
        await Task.WhenAll([.. own, other]);
        Assert.Equal(101, begun);
    }

    [Fact]
    public void WhatIsAnsweredMakesRoom()
    {
        for (int i = 0; i < ApiLimits.UserStreams + 1; i++)
        {
            using RequestShares.Share share = _shares.Open(Account("x"));
            share.Receive(ApiLimits.UserBodyBytes);
            share.EnterStream();
        }
    }

    [Fact]
    public void RequestsThatWaitForTheirBodiesAreLimited()
    {
        List<RequestShares.Share> waiting = [.. Enumerable.Range(0, ApiLimits.UserRequests).Select(_ => _shares.Open(Account("x")))];
        Assert.True(Assert.Throws<StatusException>(() => _shares.Open(Account("y"))).IsTooManyRequests);
        _shares.Open(Account("x", "b")).Dispose();
        waiting[0].Dispose();
        _shares.Open(Account("y")).Dispose();
    }

    [Fact]
    public void TheBodiesOfOneUserAreBoundedTogether()
    {
        using RequestShares.Share first = _shares.Open(Account("x"));
        using RequestShares.Share second = _shares.Open(Account("x"));
        using RequestShares.Share other = _shares.Open(Account("x", "b"));
        first.Receive(ApiLimits.UserBodyBytes - 1);

        Assert.True(Assert.Throws<StatusException>(() => second.Receive(2)).IsTooManyRequests);
        other.Receive(ApiLimits.UserBodyBytes);
    }

    [Fact]
    public void ARefusalNamesItsLimit()
    {
        using RequestShares.Share share = _shares.Open(Account("x"));

        Assert.EndsWith("(MiniKube's limit request-memory-per-user: 12 MiB)",
            Assert.Throws<StatusException>(() => share.Receive(ApiLimits.UserBodyBytes + 1)).Message, StringComparison.Ordinal);
        Assert.EndsWith("(MiniKube's limit streams-per-user: 20,000 streams)",
            Assert.Throws<StatusException>(() => share.EnterStream(ApiLimits.UserStreams + 1)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void WhatACompleteRequestReportsIsNotCounted()
    {
        RequestShares.Share complete = _shares.Open(Account("x"));
        complete.Dispose();
        complete.Hold(ApiLimits.UserBodyBytes);
        using RequestShares.Share next = _shares.Open(Account("x"));

        Assert.Null(Record.Exception(() => next.Receive(ApiLimits.UserBodyBytes)));
    }

    [Fact]
    public void EveryCertificateOfAUserHasItsOwnShare()
    {
        using var authority = CertificateAuthority.Create("ca");
        var authenticator = new ClientCertificateAuthenticator(() => [authority.Certificate], TimeProvider.System);
        UserInfo Proxy() =>
            authenticator.Authenticate(authority.Issue(new CertificateSpec { CommonName = "system:kube-proxy" }).ToX509()).User!;
        UserInfo stolen = Proxy();

        Assert.Equal(ApiLimits.UserStreams, EnterAll(stolen));

        Assert.Equal(0, EnterAll(stolen));
        Assert.Equal(50, EnterAll(Proxy(), tries: 50));
    }

    private static UserInfo Account(string name, string ns = "a") =>
        Requests.User($"system:serviceaccount:{ns}:{name}", "system:serviceaccounts");

    private int EnterAll(UserInfo user, int tries = ApiLimits.UserStreams + 5)
    {
        int entered = 0;
        for (int i = 0; i < tries; i++)
        {
            RequestShares.Share share = _shares.Open(user);
            try
            {
                share.EnterStream();
                entered++;
            }
            catch (StatusException)
            {
                share.Dispose();
            }
        }

        return entered;
    }
}
