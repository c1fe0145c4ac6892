namespace MiniKube.ControlPlane.ApiServer.Backends.Kubelets;

/// <summary>The files with which the server and the kubelets authenticate each other. Each is empty if its flag is not set.</summary>
public interface IKubeletClientOptions
{
    string KubeletClientCertificate { get; }

    string KubeletClientKey { get; }

    string KubeletCertificateAuthority { get; }
}
