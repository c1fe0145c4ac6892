using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ApiServer.Tests.Http;

public sealed class BrokenConnectionTests
{
    [Fact]
    public void A_request_can_end_after_its_connection()
    {
        var observer = new RequestObserver(new(), TimeProvider.System, NullLogger.Instance);
        RequestTrace trace = observer.Begin();
        var http = new DefaultHttpContext();
        http.Features.Set<ITlsConnectionFeature>(new ClosedTls());
        Assert.Null(Record.Exception(() => observer.End(http, trace)));
    }

    private sealed class ClosedTls : ITlsConnectionFeature
    {
        public X509Certificate2? ClientCertificate { get => throw new ObjectDisposedException("SslStream"); set => _ = value; }

        public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) => Task.FromResult(ClientCertificate);
    }
}
